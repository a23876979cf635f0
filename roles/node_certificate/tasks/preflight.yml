# Changes nothing.
- name: Validate the settings of the renewal
  ansible.builtin.assert:
    that: __node_certificate_problems | length == 0
    fail_msg: "{{ inventory_hostname }}: {{ __node_certificate_problems | join(' ') }} See docs/acme.md. Nothing was changed."
    quiet: true
  vars:
    __node_certificate_problems: "{{ __node_certificate_to_validate | egi.secrets.node_certificate_problems }}"
    __node_certificate_to_validate:
      source: "{{ vault_server_tls_source }}"
      interval: "{{ node_certificate_interval | egi.secrets.integer }}"
      directory: "{{ node_certificate_acme_directory }}"
      email: "{{ node_certificate_acme_email }}"
      eab_kid: "{{ node_certificate_acme_eab_kid }}"
      eab_key: "{{ node_certificate_acme_eab_key }}"
      has_ca_file: "{{ __node_certificate_has_ca }}"
      ca: "{{ __node_certificate_ca }}"
      files: ["{{ node_certificate_file }}", "{{ node_certificate_key_file }}"]
      tls_dir: "{{ __node_certificate_tls_dir }}"
  any_errors_fatal: true

- name: Check that port 80 is free
  when: __node_certificate_answers
  block:
    - name: Find what listens on port 80
      ansible.builtin.command:
        argv: [ss, --no-header, --listening, --tcp, --numeric, --processes, --cgroup, "sport = :80"]
      register: __node_certificate_port
      changed_when: false
      check_mode: false

    - name: Check that no other process uses port 80
      ansible.builtin.assert:
        that: __node_certificate_port.stdout_lines | reject('search', 'secrets-certificate-http') | length == 0
        fail_msg: >-
          Another process on {{ inventory_hostname }} uses port 80, which HTTP-01 needs:
          {{ __node_certificate_port.stdout | regex_findall('[(]"([^"]+)"') | unique | join(', ') }}. Stop it. If the CA needs no
          challenge, set node_certificate_http to false. Nothing was changed.
        quiet: true
      any_errors_fatal: true

# A client that uses our web server can make its files only after the first run.
- name: Check the files of the site's own ACME client
  when: vault_server_tls_source == 'node' and not __node_certificate_answers
  block:
    - name: Look for the certificate and the key
      ansible.builtin.stat:
        path: "{{ item }}"
        follow: true
        get_checksum: false
      loop: ["{{ node_certificate_file }}", "{{ node_certificate_key_file }}"]
      register: __node_certificate_own

    - name: Check that the certificate and the key exist
      ansible.builtin.assert:
        that: __node_certificate_missing | length == 0
        fail_msg: >-
          {{ inventory_hostname }} does not have {{ __node_certificate_missing | join(' and ') }}. Run the site's ACME client there, or
          correct node_certificate_file and node_certificate_key_file. Nothing was changed.
        quiet: true
      vars:
        __node_certificate_missing: "{{ __node_certificate_own.results | rejectattr('stat.exists') | map(attribute='item') }}"
      any_errors_fatal: true
