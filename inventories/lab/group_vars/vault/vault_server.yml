vault_product: openbao
vault_version: "{{ lookup('ansible.builtin.env', 'LAB_VERSION', default='2.7.2') }}"  # tests of upgrades begin with an older one
vault_server_source: pypi
vault_server_tls_certificate_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.crt"
vault_server_tls_key_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.key"
vault_server_tls_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
vault_server_extra_ports: [443]  # https://secrets.egi.lab.test
