# A part of apply.yml and destroy-secrets.yml.
- name: Configure mounts, auth methods, policies, VOs and quotas
  egi.secrets.configure:
    declared: "{{ __vault_config_declared }}"
    login_role: configurator
    prefer_access_token: "{{ __vault_config_prefer_access_token | default(false) }}"
    secrets_optional: "{{ __vault_config_comparing | default(false) }}"
    backup_first: "{{ __vault_config_backup_first }}"
    keep_secrets: "{{ __vault_config_backup_failed | default(false) }}"
    after_restore: "{{ __vault_config_after_restore }}"
    people: "{{ __vault_config_people }}"
    removals_unknown: "{{ vault_config_applied_inventory.removals_unknown | default('') }}"
    returning: "{{ returning_operator | default([]) }}"
  run_once: true
  register:
    vault_config_outcome: _task.result
    __later_configuration: hostvars[inventory_hostname].__later_configuration | default([]) + _task.result.problems | default([])
