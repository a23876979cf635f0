all:
  vars:
    scenario_binding: "{{ (lab_transfer_key ~ 'acme') | hash('sha256') }}"  # different in each lab, and valid base64url
vault:
  vars:
    vault_server_tls_source: acme
    vault_server_tls_certificate_file: /nowhere/node.crt
    vault_server_tls_key_file: /nowhere/node.key
    node_certificate_acme_directory: https://checkin.lab.test:14000/dir
    node_certificate_acme_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
    node_certificate_acme_eab_kid: nodes
    node_certificate_acme_eab_key: "{{ scenario_binding }}"
    node_certificate_interval: 20
