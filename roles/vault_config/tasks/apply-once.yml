# A part of apply.yml.
- name: Configure mounts, auth methods, policies, VOs and quotas
  egi.secrets.configure:
    login_role: "{{ __vault_config_login_role | default('configurator') }}"
    prefer_access_token: "{{ __vault_config_prefer_access_token | default(false) }}"
    backup_first: "{{ __vault_config_backup_first }}"
    keep_secrets: "{{ __vault_config_backup_failed | default(false) }}"
    after_restore: "{{ __vault_config_after_restore }}"
    declared: "{{ __vault_config_declared }}"
    policy_dir: "{{ vault_config_policy_dir }}"
    remove: "{{ vault_config_remove }}"
    concurrency: "{{ vault_config_concurrency }}"
    review: "{{ __vault_config_for_review | default(false) }}"
    people: "{{ vault_config_operators | items2dict(key_name='subject', value_name='name') }}"
    removals_unknown: "{{ vault_config_applied_inventory.removals_unknown | default('') }}"
    returning: "{{ returning_operator | default([]) }}"
    find_grants: "{{ __vault_config_login_role | default('configurator') != 'configurator' }}"
    accepted_grants: "{{ vault_config_accepted_grants }}"
  run_once: true
  register: vault_config_outcome
