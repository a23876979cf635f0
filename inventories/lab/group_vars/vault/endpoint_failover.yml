endpoint_failover_dyndns_url: "https://dyndns-iisas.{{ lab_zone }}/nic/update"
endpoint_failover_dyndns_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
endpoint_failover_dns_servers:
  - { name: ns-iisas, address: "{{ hostvars['ns-iisas'].lab_ip }}" }
  - { name: ns-ifca, address: "{{ hostvars['ns-ifca'].lab_ip }}" }
endpoint_failover_dns_primary: ns-iisas
