---
- name: Read the declared audit devices
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-audit
  run_once: true
  when: not __vault_config_profile.audit_in_configuration

- name: Compare the configuration with the inventory
  egi.secrets.find_drift:
    declared: "{{ __vault_config_declared }}"
    most_entities: "{{ __vault_config_most_entities | default(0) }}"
  vars:
    __vault_config_comparing: true  # secrets that cannot be decrypted are left out
  run_once: true
  register: vault_config_outcome

- name: Find policies that bypass an approval of a team
  egi.secrets.find_bypasses:
    teams: "{{ team_secrets_teams }}"
  run_once: true
  register: team_secrets_compared  # noqa: var-naming[no-role-prefix] - the status reads it for that optional part
  when: __vault_config_has_teams
