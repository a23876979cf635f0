- name: Decrypt the backup
  egi.secrets.open_backup:
    backup: "{{ __recovery_backup }}"
    bundle_id: "{{ __recovery_bundle_id }}"
    directory: "{{ __recovery_opened_dir }}"
  run_once: true
  register: __recovery_opened

- name: Check that no host has a newer backup
  egi.secrets.validate:
    what: [recovery.selected_backup]
  run_once: true

- name: Check that the inventory's release can read the data
  ansible.builtin.assert:
    that: vault_version is version(__recovery_oldest_reader, '>=')
    fail_msg: >-
      The backup is of version {{ __recovery_opened.version }}, and vault_version is {{ vault_version }}, which is older.
      Set vault_version to {{ __recovery_oldest_reader }} or newer, and run this again. Nothing was changed.
    quiet: true
  vars:
    __recovery_oldest_reader: "{{ __recovery_opened.version | egi.secrets.usable_release(vault_product) }}"
  run_once: true

- name: Print the age of the data
  ansible.builtin.debug:
    msg: >-
      The backup was taken on {{ __recovery_opened.taken }} UTC by {{ __recovery_opened.sender }}. Changes after that are lost.
      All tokens and lockers are revoked, so users must log in again and create new lockers.
  run_once: true
