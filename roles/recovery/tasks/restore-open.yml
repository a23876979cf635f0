- name: Decrypt the backup
  egi.secrets.open_backup:
    backup: "{{ backup }}"
    bundle_id: "{{ __recovery_bundle_id }}"
    directory: "{{ __recovery_opened_dir }}"
  run_once: true
  register: __recovery_opened

- name: Check that the inventory's release can read the data
  ansible.builtin.assert:
    that: vault_version is version(__recovery_opened.version, '>=')
    fail_msg: >-
      The backup is of version {{ __recovery_opened.version }}, and vault_version is {{ vault_version }}, which is older.
      Set vault_version to {{ __recovery_opened.version }} or newer, and run this again. Nothing was changed.
    quiet: true
  run_once: true

- name: Continue a restore without a record, which a release up to 1.5.0 has begun
  when: __recovery_plan.phase != 'load' and __recovery_unfinished.id == ''
  run_once: true
  vars:
    __recovery_began: "{{ '%Y-%m-%d %H:%M:%S' | strftime(__recovery_unfinished.began, utc=true) }}"
  block:
    - name: Check that the backup existed when that restore began
      ansible.builtin.assert:
        that: __recovery_opened.taken <= __recovery_began
        fail_msg: >-
          {{ __recovery_first_node }} has Raft data, which a restore would replace. It was restored from another backup on
          {{ __recovery_began }} UTC. To use this backup, move the data aside on each node: see
          docs/runbooks/damaged-node.md#move-the-data-aside. Nothing was changed.
        quiet: true
      when: __recovery_unfinished.backup == ''

    - name: Warn that the origin of the data is not known
      ansible.builtin.debug:
        msg: >-
          WARNING: this run finishes the restore of {{ __recovery_began }} UTC, and keeps the data on {{ __recovery_first_node }}. If that
          restore used another backup, or you have exchanged the data since, see docs/runbooks/restore-cluster.md#if-a-newer-backup-exists.

- name: Print the age of the data
  ansible.builtin.debug:
    msg: >-
      The backup was taken on {{ __recovery_opened.taken }} UTC by {{ __recovery_opened.sender }}. Changes after that are lost.
      All tokens and lockers are revoked, so users must log in again and create new lockers.
  run_once: true
