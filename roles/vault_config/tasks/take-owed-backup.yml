# Takes the backup that this run or an earlier one owes. If that fails, it warns, and the next run tries again.
# Call it in `always`, because a run that has failed may have revoked something.
- name: Take the backup that is owed
  vars:
    __vault_config_owed: "{{ __vault_config_teams.owed_backup | default('') or vault_config_outcome.owed_backup | default('') }}"
    # Backups cannot be deployed before the operators' first login, and their deployment takes the first one.
    __vault_config_is_first_run: "{{ __vault_config_first_login is defined and __vault_config_first_login is not skipped }}"
    __vault_config_backs_up: >-
      {{ new_backup | default(__vault_config_owed | length > 0 and not __vault_config_is_first_run) | egi.secrets.boolean }}
  when: not ansible_check_mode and vault_config_outcome is defined
  block:
    - name: Say that an earlier run has not taken its backup
      egi.secrets.show:
        msg: >-
          An earlier run has changed access or generated a key, and has taken no backup. This run takes it. If a newer
          backup exists, or this service has no backups, add -e new_backup=false to a run that destroys no secrets, because
          that option also skips the backup before secrets are destroyed.
      run_once: true
      when: __vault_config_backs_up and vault_config_outcome.owed_before | default(false)

    - name: Take a backup, so that a restore neither brings back revoked access nor loses a new key
      ansible.builtin.include_role:
        name: backup
        tasks_from: after-revocation
      when: __vault_config_backs_up

    - name: Record that no backup is owed
      egi.secrets.clear_owed_backup:
        login_role: configurator
        stamp: "{{ __vault_config_owed }}"
      run_once: true
      when:
        - __vault_config_owed | length > 0
        - not __vault_config_backs_up or __backup_attempt.name | length > 0
