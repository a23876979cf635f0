# Sets __backup_restored: the time of the last restore that this host knows, in seconds since the epoch, or 0.
- name: Read the time of the last restore
  ansible.builtin.command:
    argv: [grep, --no-filename, -sxE, "[0-9]+([.][0-9]+)?", "{{ __backup_state_dir }}/restored", "{{ __backup_state_dir }}/restore-missed"]
  register:
    # Times in the future are ignored, because a wrong clock would make all backups look older than the restore.
    __backup_restored: (_task.result.stdout_lines | default([]) + [0]) | map('float') | select('le', now().timestamp()) | max
  changed_when: false
  failed_when: false  # usually there are no such files. The backup job reports one that it cannot read
  check_mode: false
