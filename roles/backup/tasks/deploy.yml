- name: Report that this run includes no cluster node
  egi.secrets.show:
    msg: The backups were not deployed, because this run has no host of the group vault. Backups that are installed continue.
  run_once: true
  when: __backup_members_in_run | length == 0

- name: Stop here if this run includes no cluster node
  ansible.builtin.meta: end_role
  when: __backup_members_in_run | length == 0

- name: Install the program and its units
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __backup_program }}"
    __host_program_files: "{{ __backup_directories }}"

- name: In check mode, skip the rest unless all hosts have the backup program
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - __backup_in_run | map('extract', hostvars, ['__host_program_account', 'changed']) is any
      or __backup_library in __backup_in_run | map('extract', hostvars, ['__host_program_written', 'changed_paths']) | flatten

- name: Copy the server's binary to hosts that only store backups
  ansible.builtin.include_tasks: copy-binary.yml
  when: __backup_hosts | length > groups['vault'] | length

- name: Update the hosts that have missed a restore of the cluster
  ansible.builtin.import_tasks: missed-restore.yml

# The private keys never leave the host. A reinstalled host gets new keys, and the other hosts get its public keys in the same run.
- name: Create missing SSH and PGP keys
  ansible.builtin.command:
    argv: "{{ ['runuser', '-u', __backup_user, '--', 'secrets-backup', 'keys', inventory_hostname]
              + ansible_check_mode | ternary([], ['--create']) }}"
  register: __backup_keys
  changed_when: (__backup_keys.stdout | from_json).created
  check_mode: false

- name: Set the connection details of this host for the other hosts
  ansible.builtin.set_fact:
    backup_host:
      receiver:
        name: "{{ inventory_hostname }}"
        address: "{{ backup_address }}"
        port: "{{ backup_ssh_port | egi.secrets.integer }}"
        pgp_key: "{{ __backup_public_keys.pgp_key }}"
      member: >-
        {{ {'name': vault_node_id, 'url': vault_api_address, 'address': vault_connect_address,
            'peer_address': vault_peer_addresses | first, 'host': inventory_hostname,
            'listener': vault_server_listen_address | default('[::]') ~ ':' ~ vault_api_port | egi.secrets.integer}
           if __backup_member else {} }}
      source_addresses: "{{ backup_source_addresses }}"
      audit_days: "{{ vault_server_audit_rotations | default(60) | egi.secrets.integer }}"  # the default of the role vault_server
      ssh_key: "{{ __backup_public_keys.ssh_key }}"
      host_key: "{{ __backup_public_keys.host_key }}"
  vars:
    __backup_public_keys: "{{ __backup_keys.stdout | from_json }}"

# A host that is missing from this run was not necessarily removed, so the other hosts keep its keys and addresses.
- name: Read the keys of the hosts that are not in this run
  ansible.builtin.slurp:
    src: "{{ __backup_config_dir }}/{{ item }}"
    armor: false
  loop: [settings.json, known_hosts, .ssh/authorized_keys]
  register: __backup_installed
  failed_when: __backup_installed is failed and 'not found' not in __backup_installed.msg  # a new host has no files yet
  when: __backup_absent | length > 0

- name: Report new keys that the absent hosts do not have
  egi.secrets.show:
    msg: >-
      The keys of {{ __backup_new_hosts | join(', ') }} are new, so no backups can be exchanged with {{ __backup_absent | join(', ') }}
      until you run egi.secrets.deploy.backup with all hosts.
  vars:
    __backup_new_hosts: >-
      {{ __backup_in_run | map('extract', hostvars) | selectattr('__backup_keys', 'changed') | map(attribute='inventory_hostname') }}
  run_once: true
  when: __backup_absent | length > 0 and __backup_new_hosts | length > 0

# The inventory may be old, or lack a key file. So a node that has recipients keeps its own keys in those cases, and gets only the
# recipients that applied_inventory allows.
- name: Update the recipients of backups, and read them
  egi.secrets.drop_recipients:
    settings_file: "{{ __backup_config_dir }}/settings.json"
    removed_keys: "{{ vault_config_applied_inventory.removed_keys }}"
    add: "{{ vault_config_applied_inventory.allowed_recipients }}"
  register:
    __backup_kept_recipients: _task.result
    __later_recipients: hostvars[inventory_hostname].__later_recipients | default([]) + _task.result.problems | default([])
  failed_when: __backup_kept_recipients.recipients is undefined
  when: __backup_member

- name: Write the cluster's CA, the other hosts' keys and the settings
  egi.secrets.host_files:
    files: "{{ (__backup_ca + __backup_first if __backup_member else []) + __backup_keys_and_settings }}"
  vars:
    # A new member takes a backup immediately. Otherwise a problem would show only at its first scheduled backup, hours later.
    __backup_first: >-
      {{ [{'path': __backup_requested, 'content': '', 'owner': __backup_user}] if __backup_keys is changed else [] }}
    __backup_ca:
      - path: "{{ __backup_config_dir }}/ca.crt"
        content: "{{ lookup('egi.secrets.pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"
    __backup_keys_and_settings:
      - path: "{{ __backup_config_dir }}/known_hosts"
        content: "{{ lookup('ansible.builtin.template', 'known_hosts.j2') }}"
      - path: "{{ __backup_config_dir }}/.ssh/authorized_keys"
        content: "{{ lookup('ansible.builtin.template', 'authorized_keys.j2') }}"
      - path: "{{ __backup_config_dir }}/settings.json"
        content: "{{ lookup('ansible.builtin.template', 'settings.json.j2') }}"
      - path: "{{ __backup_config_dir }}/rclone.conf"  # credentials of the remote for further copies
        state: "{{ 'file' if backup_copy_to else 'absent' }}"
        secret_content: "{{ backup_rclone_config | egi.secrets.rclone_config }}"
        owner: "{{ __backup_user }}"
        mode: "0400"

- name: Test the copy to S3 or SFTP
  ansible.builtin.include_tasks: test-copy.yml
  vars:
    __backup_copy: {command: [secrets-backup, test-copy], destination: "{{ backup_copy_to }}"}
  when: backup_copy_to | length > 0 and not ansible_check_mode

- name: Log in at each host that stores backups
  ansible.builtin.command: secrets-backup reach
  register: __backup_reach
  changed_when: false
  when: __backup_member and not ansible_check_mode

- name: Create the credentials for taking snapshots
  ansible.builtin.include_role:
    name: host_program
    tasks_from: login
  vars:
    __host_program_spec: "{{ __backup_program }}"
  when: __backup_member

- name: Enforce the storage quotas and the size limit of the audit log
  ansible.builtin.include_role:
    name: storage_limits
    rolespec_validate: false  # the preflight has checked its settings
  when: __backup_member

- name: Start the timer
  egi.secrets.units:
    units: [{name: secrets-backup.timer}]

# Needed after an installation or a restore. If this run is interrupted, the timers take the backup within five minutes.
- name: Take the first backup
  ansible.builtin.include_tasks: take.yml
  register: __backup_first_attempt
  when:
    - not ansible_check_mode
    - __backup_in_run | length > 1 and __backup_members_in_run | length > 0
    - hostvars[__backup_members_in_run | first].__host_program_issued.issued | default({}) | length == __backup_members_in_run | length

- name: Report the first backup, and hosts that get no backups
  egi.secrets.show:
    msg: "{{ ([] if __backup_first_attempt is skipped else [__backup_outcome]) + ([__backup_warning] if __backup_unreached else []) }}"
  vars:
    __backup_outcome: >-
      {{ 'The first backup has failed. ' ~ backup_problem if not backup_taken
         else 'The first backup is taken, but not all hosts can store backups.' if __backup_unreached
         else 'The first backup is taken and verified.' }}
    __backup_warning: >-
      WARNING: {{ __backup_unreached | join(' ') }} If the receiving host is up, check backup_ssh_port and its firewall, and that its
      sshd and PAM admit the account secrets-backup (docs/backup.md). Then run egi.secrets.deploy.backup.
  run_once: true
