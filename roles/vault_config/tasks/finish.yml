# The steps after apply.yml.
- name: Create the keys of teams, revoke the tokens of former members, and check the approvals
  egi.secrets.teams:
    teams: "{{ team_secrets_teams }}"
    login_role: configurator
    only_revoke: "{{ vault_config_outcome.waits }}"
    after_restore: "{{ __vault_config_after_restore }}"
  run_once: true
  register:
    __vault_config_teams: _task.result
    __later_team_keys: hostvars[inventory_hostname].__later_team_keys | default([]) + _task.result.problems | default([])
  when: __vault_config_has_teams and vault_config_outcome is not skipped

- name: Remove the mark of the restore, because the service has all declared keys
  ansible.builtin.file:
    path: "{{ __vault_config_restore_mark_file }}"
    state: absent
  become: true
  ignore_unreachable: true  # the next run removes it
  when:
    - __vault_config_restore_mark.stat.exists | default(false) and not ansible_check_mode
    - not (vault_config_outcome.waits or vault_config_outcome.lacks_keys or __vault_config_teams.problems | default([]))
