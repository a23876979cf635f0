# Changes nothing. The role vault_cluster checks the operators' PGP keys.
- name: Validate the settings of the backups
  ansible.builtin.assert:
    that: __backup_problems | length == 0
    fail_msg: "{{ __backup_problems | join(' ') }} See docs/backup.md. Nothing was changed."
    quiet: true
  vars:
    __backup_remote: "{{ backup_copy_to | split(':') | first }}"
    __backup_kept: >-
      {{ [backup_hourly | egi.secrets.integer, backup_daily | egi.secrets.integer, backup_monthly | egi.secrets.integer] }}
    __backup_problems: >-
      {{ [
        "backup_copy_to is '%s', but backup_rclone_config has no section [%s]." % (backup_copy_to, __backup_remote)
          if backup_copy_to and ('[' ~ __backup_remote ~ ']') not in backup_rclone_config else '',
        "backup_copy_to is '%s', but must be a remote and a folder, such as s3:egi-backups." % backup_copy_to
          if backup_copy_to and ':' not in backup_copy_to else '',
        "backup_interval is '%s', but must be a number of seconds above 0." % backup_interval
          if backup_interval | egi.secrets.integer < 1 else '',
        "backup_limit is '%s', but must be a number of GB above 0." % backup_limit
          if backup_limit | egi.secrets.number <= 0 else '',
        "backup_hourly, backup_daily and backup_monthly must be numbers from 0, and one of them must be above 0."
          if __backup_kept | min < 0 or __backup_kept | max < 1 else '',
        "backup_directory is '%s', but must be an absolute path without spaces or special characters." % backup_directory
          if not backup_directory | egi.secrets.is_plain_path else '',
        "backup_ssh_port is '%s', but must be a port." % backup_ssh_port
          if not 0 < backup_ssh_port | egi.secrets.integer < 65536 else '',
        "backup_address is empty." if not backup_address else '',
        "backup_source_addresses must be a list of IP addresses."
          if backup_source_addresses is string or not backup_source_addresses else '',
      ] | select | list }}
  any_errors_fatal: true  # the other hosts need the settings of this one

- name: Validate the storage quotas and the limits
  ansible.builtin.import_role:
    name: storage_limits
    tasks_from: preflight

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
