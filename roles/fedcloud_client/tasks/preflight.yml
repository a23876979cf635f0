- name: Validate the endpoint and the client's settings
  ansible.builtin.assert:
    that:
      - fedcloud_client_endpoint is match('^https://[A-Za-z0-9.-]+(:[0-9]+)?$')
      - fedcloud_client_settings | difference(__fedcloud_client_secret_settings) | length == fedcloud_client_settings | length
      - fedcloud_client_settings | reject('match', '^[a-z_]+$') | length == 0
    fail_msg: >-
      The client's settings are not valid. fedcloud_client_endpoint is '{{ fedcloud_client_endpoint }}' and must be https://name:port,
      without a path or a slash at the end. fedcloud_client_settings has {{ fedcloud_client_settings | join(', ') }}. Use names from
      `fedcloud config show`, but not {{ __fedcloud_client_secret_settings | join(', ') }}, because every user of the VM can read them.
    quiet: true

- name: Validate the addresses of the nodes
  ansible.builtin.assert:
    that:
      - fedcloud_client_nodes is not string
      - fedcloud_client_nodes | reject('match', '^https://[A-Za-z0-9.-]+(:[0-9]{1,5})?$') | length == 0
    fail_msg: fedcloud_client_nodes is {{ fedcloud_client_nodes }}. It must be a list of https://name:port, without a path or a slash.
    quiet: true

- name: Validate the CA file
  ansible.builtin.assert:
    that: not fedcloud_client_ca_file or __fedcloud_client_authorities | length > 0
    fail_msg: fedcloud_client_ca_file ({{ fedcloud_client_ca_file }}) has no certificate. Correct the variable.
    quiet: true
