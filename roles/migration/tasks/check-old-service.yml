- name: Check that the old service can be migrated
  egi.secrets.check_old_service:
    members: "{{ __migration_old }}"
    down: "{{ migration_old_hosts_down }}"
    ca_file: "{{ migration_old_ca_file }}"
    target: "{{ __migration_target }}"
    until: "{{ migration_until | string if migration_is_real | default(false) else omit }}"
    # Before the cutover, users still have the old service.
    accept_data_loss: "{{ accept_data_loss | default(false) | egi.secrets.boolean or not migration_is_real | default(false) }}"
  run_once: true
