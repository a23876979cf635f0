# Takes a backup now, in a play with all hosts that store backups. With backup_take_new false, it only looks for the newest one.
# Sets backup_taken, a verified backup as `secrets-backup status` lists it, or else {} and backup_problem.
- name: Compare the recipients on the host that takes the backup with the inventory
  run_once: true
  when: __backup_take_new and __backup_sender is not defined  # take-where-possible.yml has the warning in its result
  block:
    - name: Read who can decrypt new backups
      ansible.builtin.slurp:
        src: "{{ __backup_config_dir }}/settings.json"  # it has no secret
      register: __backup_source_file
      failed_when: false  # the next task tells a host without backups from a failed read

    - name: Warn if the backup is encrypted to a PGP key that is not in the inventory
      egi.secrets.show:
        msg: >-
          {{ __backup_source_file
             | egi.secrets.recipient_warnings(inventory_hostname, hostvars[inventory_hostname].vault_cluster_operators | default([])) }}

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
  until: not (__backup_take_new and backup_status | egi.secrets.awaits_verification)
  retries: 3  # new members send their first backups meanwhile
  delay: 0

- name: Find the newest verified backup
  ansible.builtin.set_fact:
    backup_taken: "{{ __backup_found.taken }}"
    backup_problem: "{{ __backup_found.problem }}"
    __backup_verdict: "{{ __backup_found }}"
  vars:
    __backup_found: >-
      {{ __backup_in_run | map('extract', hostvars)
         | egi.secrets.judge_backup(inventory_hostname, __backup_request if __backup_take_new else none) }}
  run_once: true
