# migration_side: old or new.
- name: Update the generic names, and wait for the DNS servers
  egi.secrets.point_names:
    names: "{{ endpoint_failover_declared }}"
    host_secrets: "{{ endpoint_failover_secrets if endpoint_failover_declared.settings else {} }}"
    addresses: "{{ migration_record.names if migration_side == 'old' else omit }}"
  delegate_to: "{{ __migration_first }}"
  run_once: true
  register: __migration_pointed

- name: Report where the generic names point
  egi.secrets.show:
    msg: "{{ __migration_pointed.message }}"
  run_once: true
