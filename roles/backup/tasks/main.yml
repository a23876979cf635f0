- name: Validate the host and the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Read which operators were removed
  egi.secrets.applied_inventory:
    state: read
  run_once: true
  register: vault_config_applied_inventory  # noqa: var-naming[no-role-prefix] - as the playbooks name it

- name: Deploy the backups
  ansible.builtin.import_tasks: deploy.yml
