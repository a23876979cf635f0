# Stops the playbooks of deploy/ during a migration. They would start an empty service under the production names, or install failover
# checkers on a copy.
- name: Read the state of the migration
  ansible.builtin.import_tasks: read-state.yml

- name: Check that the service has been migrated
  ansible.builtin.assert:
    that: migration_record.state == 'serving'
    fail_msg: >-
      The inventory has the group old_vault, and its service has not been migrated to these hosts. Follow docs/migration.md. If the old
      service is gone, remove the group. Nothing was changed.
    quiet: true
  run_once: true
  any_errors_fatal: true
