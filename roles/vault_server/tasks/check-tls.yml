- name: Validate the members in the inventory
  egi.secrets.validate:
    what: [declarations.members]
  run_once: true

# The next task has no_log, which would hide why a key cannot be read.
- name: Read the private key
  ansible.builtin.assert:
    that: __vault_server_owns_pair or __vault_server_key | length > 0
    quiet: true
  any_errors_fatal: true

- name: Read the certificate, the key and the CAs
  egi.secrets.tls_files:
    certificate_file: "{{ '' if __vault_server_owns_pair else vault_server_tls_certificate_file }}"
    key_file: "{{ vault_server_tls_key_file }}"
    ca_file: "{{ vault_server_tls_ca_file }}"
    names: "{{ [vault_node_fqdn] + vault_generic_names }}"
    extra_names: "{{ vault_node_extra_names | default([], true) }}"
    key: "{{ __vault_server_key }}"
    warn_days: "{{ vault_server_tls_warn_days }}"
    restoring: "{{ __vault_server_restoring | default(false) }}"
    address: "{{ vault_connect_address }}"
    port: "{{ vault_api_port }}"
    installed_ca_file: "{{ __vault_server_tls_dir }}/ca.crt"
  register:
    vault_server_tls_checked: _task.result
    __vault_server_checked_tls: __vault_server_wanted_tls if _task.result.problems | default(none) == [] else none
    __vault_server_decided: __vault_server_decisions
  any_errors_fatal: true
  no_log: "{{ hide_secrets }}"

- name: Check that the TLS files of all nodes are usable
  egi.secrets.validate:
    what: [cluster.tls_files]
  run_once: true
