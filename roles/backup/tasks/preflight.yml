# Changes nothing. The role vault_cluster checks the operators' PGP keys.
- name: Validate the settings of the backups
  egi.secrets.validate:
    what: [backups.schedule, backups.addresses, backups.copy]
    note: See docs/backup.md. Nothing was changed.
  any_errors_fatal: true  # the other hosts need the settings of this one

- name: Validate the storage quotas and the limits
  ansible.builtin.import_role:
    name: storage_limits
    tasks_from: preflight

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
