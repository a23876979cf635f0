# Takes a backup after access was revoked, so that a restore of the newest backup does not bring that access back.
# The revocation itself needs only the API. So without SSH, sudo or backups, this warns and does not fail.
- name: Take a backup that includes the change
  ansible.builtin.import_tasks: take-where-possible.yml

- name: Report the backup
  egi.secrets.show:
    msg: "{{ ([__backup_done] + __backup_attempt.warnings) | join(' ') if __backup_attempt.name else __backup_failed }}"
  vars:
    __backup_done: "The new backup {{ __backup_attempt.name }} has this change."
    __backup_failed: >-
      WARNING: the change is in effect, but no verified backup has it yet. Until the next backup, a restore of the cluster would undo it.
      {{ __backup_attempt.problem }} To try again, run egi.secrets.operate.take_backup.
  run_once: true
