- name: Take a snapshot of the old service
  egi.secrets.migration:
    step: take_snapshot
    members: "{{ __migration_old_up }}"
    ca_file: "{{ migration_old_ca_file }}"
    snapshot: "{{ migration_snapshot_file }}"
  run_once: true
