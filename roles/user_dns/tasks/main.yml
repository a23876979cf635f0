- name: Validate the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy the Dynamic DNS for users
  ansible.builtin.import_tasks: deploy.yml
