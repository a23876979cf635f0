# Derived from the inventory. Do not set these variables.
__node_certificate_profile: "{{ vault_product | egi.secrets.product_profile }}"
__node_certificate_tls_dir: "{{ __node_certificate_profile.paths.tls_dir }}"
__node_certificate_settings_file: "{{ __node_certificate_tls_dir }}/renewal.json"  # see plugins/module_utils/node/renewal_record.py
__node_certificate_config_dir: /etc/secrets-certificate
__node_certificate_state_dir: /var/lib/secrets-certificate
__node_certificate_webroot: /var/lib/secrets-certificate-http
__node_certificate_library: /usr/local/lib/secrets-certificate
__node_certificate_http_dir: /run/secrets-certificate-http
__node_certificate_http_port: 80  # CAs validate HTTP challenges only on port 80

__node_certificate_renews: "{{ vault_server_tls_source != 'files' }}"
__node_certificate_orders: "{{ vault_server_tls_source == 'acme' }}"
__node_certificate_answers: "{{ node_certificate_http | egi.secrets.boolean }}"
__node_certificate_has_binding: "{{ __node_certificate_orders and node_certificate_acme_eab_kid | length > 0 }}"
__node_certificate_has_ca: "{{ __node_certificate_orders and node_certificate_acme_ca_file | length > 0 }}"
__node_certificate_ca: >-
  {{ lookup('egi.secrets.pem', node_certificate_acme_ca_file, variable='node_certificate_acme_ca_file')
     if __node_certificate_has_ca else '' }}
__node_certificate_packages: >-
  {{ (['certbot', 'openssl'] if __node_certificate_orders else []) + (['nginx'] if __node_certificate_answers else []) }}
# Another web server on a member's port 80 would respond instead of the member that has the challenge.
__node_certificate_others: "{{ groups['vault'] | reject('eq', inventory_hostname) | sort | map('extract', hostvars) }}"
__node_certificate_peers: >-
  {{ __node_certificate_others | map(attribute='node_certificate_http', default=true) | map('egi.secrets.boolean')
     | zip(__node_certificate_others | map(attribute='endpoint_address')) | selectattr(0) | map('last') | list }}

__node_certificate_settings: >-
  {{ __node_certificate_base_settings | combine(__node_certificate_extra_settings if vault_node_extra_names | default([]) else {}) }}
__node_certificate_extra_settings:
  extra_names: "{{ vault_node_extra_names | map('lower') }}"
  address: "{{ endpoint_address if __node_certificate_orders else '' }}"
__node_certificate_base_settings:
  source: "{{ vault_server_tls_source }}"
  interval: "{{ node_certificate_interval | egi.secrets.integer }}"
  names: "{{ ([vault_node_fqdn] + vault_generic_names) | map('lower') | unique }}"
  certificate: "{{ __node_certificate_tls_dir }}/server.crt"
  key_group: "{{ __node_certificate_profile.user }}"
  backup: "{{ __node_certificate_profile.paths.previous_tls_dir }}"
  own_certificate: "{{ node_certificate_file }}"
  own_key: "{{ node_certificate_key_file }}"
  ca_files: ["{{ __node_certificate_tls_dir }}/ca.crt", /etc/endpoint-failover/ca.crt]
  listen_address: "{{ vault_server_listen_address }}"
  ports: "{{ vault_api_port | egi.secrets.api_ports(vault_server_extra_ports) }}"
  reload: [systemctl, reload, "{{ __node_certificate_profile.unit }}"]
  state: "{{ __node_certificate_state_dir }}"
  acme:
    directory: "{{ node_certificate_acme_directory | trim }}"
    email: "{{ node_certificate_acme_email }}"
    ca_file: "{{ __node_certificate_config_dir ~ '/acme-ca.crt' if __node_certificate_has_ca else '' }}"
    binding_file: "{{ __node_certificate_config_dir ~ '/binding.ini' if __node_certificate_has_binding else '' }}"
    webroot: "{{ __node_certificate_webroot }}"

__node_certificate_program:  # for the role host_program
  command: /usr/local/sbin/secrets-certificate
  package: renewal
  launcher:
    wrapper: then-restart-rsyslog {{ __node_certificate_tls_dir }}/server.crt
    arguments: --settings {{ __node_certificate_settings_file }}
  units: [secrets-certificate.timer, secrets-certificate.service]
  paths:
    - "{{ __node_certificate_state_dir }}/ordered"
    - "{{ __node_certificate_state_dir }}/work"
    - "{{ __node_certificate_tls_dir }}/renewal-result.json"
