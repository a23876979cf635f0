- name: Check the settings
  ansible.builtin.import_tasks: preflight.yml

- name: Install auto-unseal
  ansible.builtin.import_tasks: deploy.yml
