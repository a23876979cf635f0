# Included by the role vault_config, after it has written the teams' mounts, auth roles and policies.
- name: Create the teams' keys, revoke the tokens of former members, and read all policies
  egi.secrets.teams:
    login_role: configurator
    bundle: "{{ __vault_config_copy_bundle | default(omit) }}"  # in the rehearsal of a migration
    teams: "{{ team_secrets_teams }}"
  run_once: true
  register: __team_secrets_configured

- name: Request a backup of the new keys
  ansible.builtin.set_fact:  # noqa: var-naming[no-role-prefix] - the playbook takes its backup if this field is set
    vault_config_outcome: "{{ vault_config_outcome | default({}) | combine({'owed_backup': __team_secrets_configured.owed_backup}) }}"
  run_once: true
  when: __team_secrets_configured.owed_backup | length > 0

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
