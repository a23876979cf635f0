# The role vault_server calls this after its preflight, when it has written the CA file and before it starts the server.
- name: Install the packages
  ansible.builtin.import_tasks: packages.yml
  when: __node_certificate_packages | length > 0

# The settings also show later runs that there is something to remove.
- name: Write the settings
  egi.secrets.host_files:
    files:
      - { path: "{{ __node_certificate_tls_dir | dirname }}", state: directory }
      - { path: "{{ __node_certificate_tls_dir }}", state: directory }
      - { path: "{{ __node_certificate_settings_file }}", content: "{{ __node_certificate_settings | to_nice_json }}" }
      - { path: "{{ __node_certificate_config_dir }}", state: directory }
      - path: "{{ __node_certificate_config_dir }}/acme-ca.crt"
        state: "{{ 'file' if __node_certificate_has_ca else 'absent' }}"
        content: "{{ __node_certificate_ca }}"
      - path: "{{ __node_certificate_config_dir }}/binding.ini"
        state: "{{ 'file' if __node_certificate_has_binding else 'absent' }}"
        secret_content: |
          eab-kid = {{ node_certificate_acme_eab_kid }}
          eab-hmac-key = {{ node_certificate_acme_eab_key }}
        mode: "0600"
  no_log: "{{ hide_secrets }}"
  when: __node_certificate_renews or __node_certificate_answers

- name: Serve HTTP-01 challenges on port 80
  ansible.builtin.import_tasks: http.yml
  when: __node_certificate_answers

- name: Install the program and its timer, and get a certificate
  ansible.builtin.include_tasks: renewal.yml
  when: __node_certificate_renews

- name: Remove the components that this node does not use
  ansible.builtin.include_tasks: remove.yml
  vars:
    __node_certificate_unused: "{{ ([] if __node_certificate_renews else ['renewal']) + ([] if __node_certificate_answers else ['http']) }}"
  when: not (__node_certificate_renews and __node_certificate_answers)
