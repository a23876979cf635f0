- name: Validate the host and the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy the backups
  ansible.builtin.import_tasks: deploy.yml
