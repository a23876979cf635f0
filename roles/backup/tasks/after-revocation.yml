# Takes a backup after access was revoked, so that a restore of the newest backup does not bring that access back.
# The revocation itself needs only the API. So without SSH, sudo or backups, this warns and does not fail.
- name: Find the hosts that can take or verify a backup
  ansible.builtin.command: secrets-backup status
  become: true
  register: backup_status
  changed_when: false
  ignore_unreachable: true
  ignore_errors: true  # failed_when does not apply if sudo fails

- name: Take a backup that has the change
  ansible.builtin.include_tasks:
    file: take.yml
    apply:
      become: true
      ignore_unreachable: true
  when: backup_status.rc | default(1) == 0

- name: Report the backup
  egi.secrets.show:
    msg: "{{ __backup_failed if not __backup_new else __backup_done ~ (__backup_partly if __backup_missed else '') }}"
  vars:
    __backup_tried: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('backup_status.rc', 'defined')
                        | rejectattr('backup_status.rc') | map(attribute='inventory_hostname') }}"
    __backup_new: "{{ backup_taken if __backup_tried else {} }}"
    __backup_missed: >-
      {{ (hostvars[__backup_tried[0]].backup_status.stdout | from_json).sent.values() | selectattr('problem') | length > 0 }}
    __backup_done: "The new backup {{ __backup_new.name }} has this change."
    __backup_partly: " WARNING: not all hosts have received it. {{ backup_problem }}"
    __backup_failed: >-
      WARNING: the change is in effect, but no verified backup has it yet. Until the next backup, a restore of the cluster would undo it.
      {{ backup_problem if __backup_tried else 'A backup needs SSH, sudo (--ask-become-pass) and egi.secrets.deploy.backup.' }}
      To try again, repeat this run with -e new_backup=true.
  run_once: true
