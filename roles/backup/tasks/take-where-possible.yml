# Runs take.yml on the hosts that have SSH, sudo and backups. The other hosts do not fail.
# Sets __backup_attempt: the `sender`, the `name` of the new verified backup or else the `problem`, and `warnings`.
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
    __backup_sender: >-
      {{ ansible_play_hosts | select('in', groups['vault']) | map('extract', hostvars)
         | selectattr('__backup_deployed.rc', 'defined') | rejectattr('__backup_deployed.rc')
         | map(attribute='inventory_hostname') | first | default('') }}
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
    __backup_attempt:
      sender: "{{ __backup_sender }}"
      name: "{{ backup_taken.name | default('') if __backup_sender else '' }}"
      problem: >-
        {{ backup_problem | default('') if __backup_sender
           else 'A backup needs SSH, sudo (--ask-become-pass) and egi.secrets.deploy.backup.' }}
      warnings: >-
        {{ [__backup_not_received if __backup_sent.values() | selectattr('problem') else '',
            __backup_outdated if __backup_declared_keys and __backup_former else ''] | select if __backup_sender else [] }}
  vars:
    __backup_sent: "{{ (hostvars[__backup_sender].backup_status.stdout | default('{}', true) | from_json).sent | default({}) }}"
    __backup_not_received: "WARNING: not all hosts have received it. {{ backup_problem }}"
    __backup_used: "{{ hostvars[__backup_sender].__backup_deployed.stdout | from_json }}"
    __backup_source: "{{ __backup_sender }}"
  run_once: true
