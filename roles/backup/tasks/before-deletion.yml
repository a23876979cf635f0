# Takes a backup before the secrets of __backup_deleted are deleted, or changed as __backup_change says. Without SSH, sudo or
# backups, __backup_attempt has no name. The caller must then keep the secrets, and the run fails at its end.
- name: Take a backup before the deletion
  ansible.builtin.import_tasks: take-where-possible.yml

- name: Report the backup before the deletion
  egi.secrets.show:
    msg: >-
      The new backup {{ __backup_attempt.name }} has the secrets of {{ __backup_deleted }}, which are {{ __backup_change }} next.
      {{ __backup_attempt.warnings | join(' ') }}
  run_once: true
  when: __backup_attempt.name | length > 0

- name: Record a missing backup for the end of the run
  ansible.builtin.set_fact:
    __later_backup_before_deletion:
      - >-
        The secrets of {{ __backup_deleted }} were not {{ __backup_change }}, because the backup failed. {{ __backup_attempt.problem }}
        Correct that, and run this again. To continue without a backup, for example on a full disk, add -e new_backup=false.
  when: __backup_attempt.name | length == 0
