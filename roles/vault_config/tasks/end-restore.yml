# Call it after the steps that generate keys, also those of teams.
- name: Remove the mark of the restore, because the service has all declared keys
  ansible.builtin.file:
    path: "{{ __vault_config_profile.paths.config_dir }}/after-restore"
    state: absent
  become: true
  ignore_unreachable: true  # the next run removes it
  when:
    - __vault_config_restore_mark.stat.exists | default(false) and not ansible_check_mode
    - not (vault_config_outcome.waits or vault_config_outcome.lacks_keys or __team_secrets_configured.problems | default([]))
