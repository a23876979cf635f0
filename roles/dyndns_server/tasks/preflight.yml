- name: Validate the domains, the hosts and their secrets
  egi.secrets.validate:
    what: [dns.dyndns]
    note: Nothing was changed.
  any_errors_fatal: true

# The next task has no_log, which would hide why the key cannot be read.
- name: Read the private key
  ansible.builtin.assert:
    that: __dyndns_server_key | length > 0
    quiet: true
  any_errors_fatal: true

- name: Read the certificate and the key
  egi.secrets.tls_files:
    certificate_file: "{{ dyndns_server_certificate_file }}"
    key_file: "{{ dyndns_server_key_file }}"
    ca_file: "{{ __dyndns_server_ca_file }}"
    names: ["{{ dyndns_server_name }}"]
    port: "{{ dyndns_server_port }}"
    key: "{{ __dyndns_server_key }}"
    variables: [dyndns_server_certificate_file, dyndns_server_key_file, endpoint_failover_dyndns_ca_file]
  register: __dyndns_server_checked
  no_log: "{{ hide_secrets }}"

- name: Check that the certificate and the key are usable
  ansible.builtin.assert:
    that: __dyndns_server_checked.problems | length == 0
    fail_msg: "{{ __dyndns_server_checked.problems | join(' ') }} Nothing was changed."
    quiet: true
  any_errors_fatal: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
