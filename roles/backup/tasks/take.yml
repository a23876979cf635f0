# Takes a backup now, in a play with all hosts that store backups. With backup_take_new false, it only looks for the newest one.
# Sets backup_taken, a verified backup as `secrets-backup status` lists it, or else {} and backup_problem.
- name: Compare the recipients with the inventory
  ansible.builtin.import_tasks: check-recipients.yml
  when: __backup_take_new and __backup_sender is not defined  # take-where-possible.yml has the warning in its result

- name: Take a backup, and send it to the other hosts
  ansible.builtin.shell: |
    date +%s
    runuser -u {{ __backup_user }} -- touch {{ __backup_requested }} || exit
    systemctl start secrets-backup
    # The start may have joined a run that had begun before the request.
    [ ! -e {{ __backup_requested }} ] || systemctl start secrets-backup
  run_once: true
  register: __backup_request
  changed_when: true
  failed_when: false  # it also fails if only one host did not get the backup. The hosts' reports decide
  when: __backup_take_new

- name: Verify the backup on the other hosts
  ansible.builtin.shell: |
    {{ 'systemctl start secrets-backup' if __backup_take_new else '' }}
    secrets-backup status
  register: backup_status
  changed_when: false
  failed_when: false  # a host without backups, or with a problem of its own
  check_mode: false
  until: not __backup_take_new or __backup_waiting | length == 0
  retries: 3  # new members send their first backups meanwhile
  delay: 0
  vars:
    __backup_waiting: >-
      {{ (backup_status.stdout | default('{}', true) | from_json).backups | default([]) | selectattr('verified', 'none')
         | rejectattr('problem') }}

- name: Find the newest verified backup
  ansible.builtin.set_fact:
    backup_taken: >-
      {{ __backup_reports | map(attribute='backups') | flatten | selectattr('verified') | selectattr('taken', 'ge', __backup_since | int)
         | selectattr('taken', 'le', __backup_until | float) | selectattr('received', 'le', __backup_until | float)
         | sort(attribute='received') | last | default({}) }}
    backup_problem: >-
      {{ (__backup_transfers + (__backup_damaged if __backup_take_new else [])) | map(attribute='problem') | select | unique
         | map('regex_replace', '[.]?$', '.', count=1) | join(' ') | default('See egi.secrets.operate.show_status.', true) }}
  vars:
    __backup_reports: >-
      {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='backup_status.stdout', default='') | select | map('from_json') }}
    # Only this host's report describes the current attempt. The other hosts report earlier attempts.
    __backup_senders: "{{ __backup_reports | selectattr('host', 'eq', inventory_hostname) if __backup_take_new else __backup_reports }}"
    __backup_transfers: "{{ __backup_senders | map(attribute='sent') | map('dict2items') | flatten | map(attribute='value') }}"
    __backup_damaged: >-
      {{ __backup_reports | map(attribute='backups') | flatten | rejectattr('verified')
         | selectattr('received', 'ge', __backup_since | int) }}
    # A backup dated in the future does not count as new. It is compared with the median host clock, with the status's tolerance.
    __backup_until: "{{ (__backup_reports | map(attribute='now') | sort)[__backup_reports | length // 2] | default(0) + 900 }}"
    # Allow one second, because a backup's timestamp comes from the clock of the active node.
    __backup_since: "{{ __backup_request.stdout_lines | default([], true) | first | default(1e12) | int - 1 if __backup_take_new else 0 }}"
  run_once: true
