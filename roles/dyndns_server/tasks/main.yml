- name: Validate the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy the DynDNS server
  ansible.builtin.import_tasks: deploy.yml
