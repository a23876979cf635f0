- name: Check the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Install auto-unseal
  ansible.builtin.import_tasks: deploy.yml
