# backup_folder: whose missing secrets are written back; empty: none. backup_before: time of the backup, empty: the newest.
# backup_playbook: what the next operator runs. backup_record: file on the controller for the record of a rehearsal.
- name: Read the state of the backups
  ansible.builtin.import_tasks: read-status.yml

- name: Choose the backup
  egi.secrets.choose_backup:
    folder: "{{ backup_folder }}"
    before: "{{ backup_before }}"
    record: "{{ backup_record }}"
  run_once: true
  register: __backup_to_open

- name: Resolve the address of the host that has the backup
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __backup_to_open.host }}"]

# If the temporary server fails, its log has the reason. It stops after use, or after a day.
- name: Restore the backup to a temporary server
  ansible.builtin.command:
    argv:
      - systemd-run
      - --unit=secrets-backup-open
      - --collect
      - --service-type=notify
      - --property=User={{ __backup_user }}
      - --property=RuntimeDirectory=secrets-backup-open
      - --property=RuntimeDirectoryMode=0700
      - --property=Environment=TMPDIR={{ __backup_state_dir }}
      - --property=TimeoutStartSec=30min
      - --property=RuntimeMaxSec=1d
      - --property=UMask=0077
      - --property=LimitCORE=0
      - --property=MemorySwapMax=0
      - /usr/local/bin/secrets-backup
      - open
      - "{{ __backup_to_open.name }}"
      - "{{ __backup_to_open.folder | replace('$', '$$') }}"  # systemd would read $ as a variable
      - "{{ backup_before }}"
    expand_argument_vars: false
  delegate_to: "{{ __backup_to_open.host }}"
  run_once: true
  when: not __backup_to_open.started
  changed_when: true

# This controller may have missed a rekey.
- name: Read the node's unseal bundle
  ansible.builtin.slurp:
    src: "{{ __backup_node_bundle }}"
  delegate_to: "{{ __backup_to_open.host }}"
  run_once: true
  register: __backup_valid_keys
  failed_when: false  # the controller's copy is used instead

- name: Submit the operator's shares
  egi.secrets.backup_shares:
    playbook: >-
      {{ backup_playbook ~ ('' if ' -e ' in backup_playbook else __backup_to_open.options)
         ~ (' -e beside=true' if backup_beside | egi.secrets.boolean else '') }}
    beside: "{{ backup_beside | egi.secrets.boolean }}"
    record: "{{ backup_record }}"
    node_bundle: "{{ __backup_valid_keys.content | default('') | b64decode }}"
  delegate_to: "{{ __backup_to_open.host }}"
  run_once: true
  when: not ansible_check_mode
