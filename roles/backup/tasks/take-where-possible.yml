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
  when: __reachability_contact | default({}) is reachable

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
    # A revocation must not fail because of a missing key file.
    __backup_declared_keys: >-
      {{ query('ansible.builtin.file', *(hostvars[__backup_sender].vault_cluster_operators | default([]) | map(attribute='pgp_key_file')),
               errors='ignore') }}
    __backup_former: >-
      {{ __backup_used.operator_names | default([]) | zip(__backup_used.operators) | rejectattr(1, 'in', __backup_declared_keys)
         | map('first') }}
    __backup_outdated: >-
      WARNING: the backup recipients on {{ __backup_sender }} are outdated. This backup can be decrypted with a PGP key of
      {{ __backup_former | join(' and ') }} that is no longer in the inventory.
      {{ 'This run updates the recipients next. Afterwards,' if __site_checked | default(false)
         else 'Run egi.secrets.deploy.backup. Then' }}
      run egi.secrets.operate.take_backup.
  run_once: true
