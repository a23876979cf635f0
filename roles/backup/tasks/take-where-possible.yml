# Runs take.yml on the hosts that have SSH, sudo and backups. The other hosts do not fail.
# Sets __backup_attempt: the `sender`, the `name` of the new verified backup or else the `problem`, and `warnings`.
- name: Find the hosts that are down
  ansible.builtin.include_role:
    name: reachability
    tasks_from: find
    apply: { become: false, ignore_errors: true }  # ansible_become overrides become, and sudo may fail
  when: reachability_contact is undefined

- name: Find the hosts that can take or verify a backup
  ansible.builtin.shell: secrets-backup status > /dev/null && cat {{ __backup_config_dir | quote }}/settings.json  # it has no secret
  changed_when: false
  check_mode: false
  become: true
  register: __backup_deployed
  ignore_unreachable: true
  ignore_errors: true  # failed_when does not apply if sudo fails
  when: reachability_contact | default({}) is reachable

- name: Select the node that takes the backup
  ansible.builtin.set_fact:
    backup_status: {}  # take.yml reads it from every host of the play
    __backup_verdict: null  # take.yml sets it, if it runs
    __backup_sender: "{{ __backup_running | select('in', groups['vault']) | map('extract', hostvars) | egi.secrets.backup_sender }}"
  run_once: true

- name: Take a backup now
  ansible.builtin.include_tasks:
    file: take.yml
    apply:
      become: true
      ignore_unreachable: true
  when: __backup_sender | length > 0 and __backup_deployed.rc | default(1) == 0 and not ansible_check_mode

- name: Record the result of the backup
  ansible.builtin.set_fact:
    __backup_attempt: "{{ __backup_sender | egi.secrets.backup_attempt(__backup_verdict, __backup_warnings, __backup_left_out) }}"
  vars:
    __backup_left_out: "{{ __backup_hosts | reject('in', ansible_play_hosts_all) if ansible_limit is defined else [] }}"
    __backup_warnings: >-
      {{ hostvars[__backup_sender].__backup_deployed
         | egi.secrets.recipient_warnings(__backup_sender, hostvars[__backup_sender].vault_cluster_operators | default([]))
         if __backup_sender else [] }}
  run_once: true
