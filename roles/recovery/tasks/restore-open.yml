- name: Decrypt the backup
  egi.secrets.open_backup:
    backup: "{{ __recovery_backup }}"
    bundle_id: "{{ __recovery_bundle_id }}"
    directory: "{{ __recovery_opened_dir }}"
  run_once: true
  register: __recovery_opened

- name: Check that no host has a newer backup, and that the inventory's release can read the data
  egi.secrets.validate:
    what: [recovery.selected_backup, recovery.release]
  run_once: true

- name: Print the age of the data
  egi.secrets.show:
    msg: >-
      The backup was taken on {{ __recovery_opened.taken }} UTC by {{ __recovery_opened.sender }}. Changes after that are lost.
      All tokens and lockers are revoked, so users must log in again and create new lockers.
  run_once: true
