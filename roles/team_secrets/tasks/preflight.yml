# Included by the role vault_config, whose variables it reads. Changes nothing.
- name: Validate the teams, and check that no declared policy or role bypasses an approval
  egi.secrets.teams:
    validate_only: true
    teams: "{{ team_secrets_teams }}"
    version: "{{ vault_version | default('') }}"
    policies: "{{ __vault_config_base_policies + __vault_config_base_web_policies + vault_config_policies }}"
    policy_dir: "{{ vault_config_policy_dir }}"
    roles: "{{ vault_config_roles }}"
    objects: "{{ vault_config_auth_methods | selectattr('objects', 'defined') | items2dict(key_name='path', value_name='objects') }}"
  run_once: true
