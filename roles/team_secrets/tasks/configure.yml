# Included by the role vault_config, after it has written the teams' mounts, auth roles and policies.
- name: Create the teams' keys, revoke the tokens of former members, and read all policies
  egi.secrets.teams:
    login_role: configurator
    bundle: "{{ __vault_config_copy_bundle | default(omit) }}"  # in the rehearsal of a migration
    only_revoke: "{{ vault_config_outcome.waits | default(false) }}"
    after_restore: "{{ __vault_config_after_restore | default(false) }}"
    teams: "{{ team_secrets_teams }}"
  run_once: true
  register:
    __team_secrets_configured: _task.result
    __later_team_keys: hostvars[inventory_hostname].__later_team_keys | default([]) + _task.result.problems | default([])

- name: Show new keys and former members
  egi.secrets.show:
    msg: "{{ __team_secrets_configured.messages }}"
  run_once: true
  when: __team_secrets_configured.messages | length > 0

- name: Fail if a policy bypasses an approval
  ansible.builtin.fail:
    msg: "{{ __team_secrets_configured.bypasses | join('\n') }}"
  run_once: true
  when: __team_secrets_configured.bypasses | length > 0
