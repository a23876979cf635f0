- name: Validate the settings, and read the declared audit devices
  ansible.builtin.include_tasks: preflight.yml

- name: Configure the service
  ansible.builtin.import_tasks: deploy.yml
