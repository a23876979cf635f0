- name: Validate the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy or remove the checker
  ansible.builtin.import_tasks: deploy.yml
