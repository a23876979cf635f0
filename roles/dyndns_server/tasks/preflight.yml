- name: Require an update key for each domain
  ansible.builtin.assert:
    that: __dyndns_server_domains_without_key | length == 0
    fail_msg: >-
      dyndns_server_update_keys has no key for {{ __dyndns_server_domains_without_key | join(', ') }}. Add it, encrypted with
      ansible-vault. Nothing was changed.
    quiet: true

- name: Require a secret for each host
  ansible.builtin.assert:
    that: __dyndns_server_hosts_without_secret | length == 0
    fail_msg: >-
      dyndns_server_secrets has no secret for {{ __dyndns_server_hosts_without_secret | join(', ') }}. Add it, encrypted with
      ansible-vault. Nothing was changed.
    quiet: true

- name: Validate the names of the hosts
  ansible.builtin.assert:
    that: item.1 is match('^[a-z0-9]([a-z0-9-]*[a-z0-9])?\.' ~ (item.0.name | regex_escape) ~ '$')
    fail_msg: >-
      dyndns_server_domains has the host {{ item.1 }} in the domain {{ item.0.name }}. nsupdate.info only supports hosts with one label
      before the domain, in lower case. Correct the name. Nothing was changed.
    quiet: true
  loop: "{{ dyndns_server_domains | subelements('hosts') }}"
  loop_control: { label: "{{ item.1 }}" }

# The next task has no_log, which would hide why the key cannot be read.
- name: Read the private key
  ansible.builtin.assert:
    that: __dyndns_server_key | length > 0
    quiet: true

- name: Check the certificate and the key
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

- name: Fail if the certificate or key is invalid
  ansible.builtin.assert:
    that: __dyndns_server_checked.problems | length == 0
    fail_msg: "{{ __dyndns_server_checked.problems | join(' ') }} Nothing was changed."
    quiet: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
