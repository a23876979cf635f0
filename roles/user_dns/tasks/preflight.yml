# Changes nothing.
- name: Validate the settings of the Dynamic DNS for users
  ansible.builtin.assert:
    that: __user_dns_problems | length == 0
    fail_msg: "{{ __user_dns_problems | join(' ') }} See docs/runbooks/user-dns.md. Nothing was changed."
    quiet: true
  vars:
    __user_dns_problems: "{{ __user_dns_to_validate | egi.secrets.user_dns_problems }}"
    __user_dns_to_validate:
      host: "{{ inventory_hostname }}"
      groups_of_host: "{{ group_names }}"
      hosts: "{{ groups['user_dns'] }}"
      service_names: >-
        {{ [user_dns_name] + endpoint_names | default([]) | map(attribute='name') | list
           + groups['vault'] | default([]) | map('extract', hostvars, 'vault_node_fqdn') | list
           + groups['vault'] | default([]) | map('extract', hostvars) | map(attribute='vault_node_extra_names', default=[]) | flatten }}
      domains: "{{ user_dns_domains }}"
      update_keys: "{{ user_dns_update_keys }}"
      client_ids: "{{ user_dns_client_ids }}"
      audiences: "{{ user_dns_audiences }}"
      blocked_hosts: "{{ user_dns_blocked_hosts }}"
      blocked_users: "{{ user_dns_blocked_users }}"
      reserved_names: "{{ user_dns_reserved_names }}"
      issuer: "{{ user_dns_issuer }}"
      acme_directory: "{{ user_dns_acme_directory }}"
      acme_eab_kid: "{{ user_dns_acme_eab_kid }}"
      acme_eab_key: "{{ user_dns_acme_eab_key }}"
      copy_to: "{{ user_dns_copy_to }}"
      rclone_config: "{{ user_dns_rclone_config }}"
      ttl: "{{ user_dns_ttl | egi.secrets.integer }}"
      hosts_per_user: "{{ user_dns_hosts_per_user | egi.secrets.integer }}"
      certificates_per_week: "{{ user_dns_certificates_per_week | egi.secrets.integer }}"
      certificates_per_domain: "{{ user_dns_certificates_per_domain | egi.secrets.integer }}"

# The next task has no_log, which would hide why the key cannot be read.
- name: Read the private key
  ansible.builtin.assert:
    that: lookup('egi.secrets.pem', user_dns_key_file, variable='user_dns_key_file', key=true) | length > 0
    quiet: true

- name: Read the certificate and the key
  egi.secrets.tls_files:
    certificate_file: "{{ user_dns_certificate_file }}"
    key_file: "{{ user_dns_key_file }}"
    ca_file: "{{ user_dns_ca_file }}"
    names: ["{{ user_dns_name }}"]
    port: "{{ user_dns_port }}"
    key: "{{ lookup('egi.secrets.pem', user_dns_key_file, variable='user_dns_key_file', key=true) }}"
    variables: [user_dns_certificate_file, user_dns_key_file, user_dns_ca_file]
  register: __user_dns_checked
  no_log: "{{ hide_secrets }}"

- name: Check that the certificate and the key are usable
  ansible.builtin.assert:
    that: __user_dns_checked.problems | length == 0
    fail_msg: "{{ __user_dns_checked.problems | join(' ') }} Nothing was changed."
    quiet: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
