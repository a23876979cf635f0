# What the lab must set differently from production. docs/lab.md says why, and which test takes the default.
service_zone: "{{ lab_zone }}"
vault_connect_address: "{{ ansible_host }}"
vault_node_ipv4: ["{{ ansible_host }}"]
vault_files_dir: "{{ lab_state_dir }}"
vault_server_tls_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
vault_cluster_bundle_file: "{{ lab_state_dir }}/unseal-bundle.json"
vault_cache_dir: "{{ lab_cache_dir | dirname }}"
