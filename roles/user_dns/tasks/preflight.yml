# Changes nothing.
- name: Validate the settings of the Dynamic DNS for users
  ansible.builtin.assert:
    that: __user_dns_problems | length == 0
    fail_msg: "{{ __user_dns_problems | join(' ') }} See docs/runbooks/user-dns.md. Nothing was changed."
    quiet: true
  vars:
    __user_dns_problems: "{{ lookup('ansible.builtin.template', 'problems.j2').splitlines() | map('trim') | select | list }}"

# The next task has no_log, which would hide why the key cannot be read.
- name: Read the private key
  ansible.builtin.assert:
    that: lookup('egi.secrets.pem', user_dns_key_file, variable='user_dns_key_file', key=true) | length > 0
    quiet: true

- name: Check the certificate and the key
  egi.secrets.tls_files:
    certificate_file: "{{ user_dns_certificate_file }}"
    key_file: "{{ user_dns_key_file }}"
    ca_file: "{{ user_dns_ca_file }}"
    names: ["{{ user_dns_name }}"]
    key: "{{ lookup('egi.secrets.pem', user_dns_key_file, variable='user_dns_key_file', key=true) }}"
    variables: [user_dns_certificate_file, user_dns_key_file, user_dns_ca_file]
  register: __user_dns_checked
  no_log: "{{ hide_secrets }}"

- name: Refuse an invalid certificate or key
  ansible.builtin.assert:
    that: __user_dns_checked.problems | length == 0
    fail_msg: "{{ __user_dns_checked.problems | join(' ') }} Nothing was changed."
    quiet: true

- name: Reach the host, or continue without it
  ansible.builtin.raw: "true"
  changed_when: false
  check_mode: false

- name: Check that the host is supported
  egi.secrets.platform:
  any_errors_fatal: true
