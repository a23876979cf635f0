- name: Check that the old service has an active node
  egi.secrets.migration:
    step: check_old_active
    members: "{{ __migration_old_up }}"
    ca_file: "{{ migration_old_ca_file }}"
  run_once: true
