# Needs __vault_server_settings, the result of the check server.settings.

# The server needs all these files at its next start. If one is not valid, none is replaced.
- name: Write configuration, units and firewall
  egi.secrets.host_files:
    files:
      # `file` would give missing parents to the server's user too, who could then replace a directory by a link.
      - path: "{{ vault_server_data_dir }}"
        state: directory
        owner: "{{ __vault_server_user }}"
        group: "{{ __vault_server_user }}"
        mode: "0700"
      - path: "{{ vault_server_log_dir }}"
        state: directory
        owner: "{{ __vault_server_user }}"
        group: "{{ vault_server_log_group }}"
        mode: "2750"  # the server's log files get this group, which can read them
      - { path: /etc/egi-secrets-version, content: "{{ lookup('egi.secrets.version') }}\n" }
      - {path: "{{ __vault_server_paths.config_dir }}", state: directory}
      - {path: "{{ __vault_server_tls_dir }}", state: directory}
      - {path: "{{ __vault_server_paths.install_dir }}", state: directory}
      - {path: "{{ __vault_server_version_dir }}", state: directory}
      - path: "{{ __vault_server_config_file }}"
        content: "{{ lookup('ansible.builtin.template', 'server.hcl.j2') }}"
        group: "{{ __vault_server_user }}"
        mode: "0640"
        validate: "{{ __vault_server_validators }}"
      - path: "{{ __vault_server_firewall_file }}"
        content: "{{ lookup('ansible.builtin.template', 'firewall.nft.j2') }}"
        validate: [[nft, --check, --file, "%s"]]
      - {path: "{{ __vault_server_unit_dir }}/nftables.service.d", state: directory}
      - path: "{{ __vault_server_nftables_drop_in }}"
        content: "{{ lookup('ansible.builtin.template', 'nftables-keep-table.conf.j2') }}"
      - path: "{{ __vault_server_unit_file }}"
        content: "{{ lookup('ansible.builtin.template', 'server.service.j2') }}"
      # The release for the next start. Only the rolling restart changes it: otherwise a crash could start the new release. A link
      # to a missing release is corrected.
      - path: "{{ __vault_server_current }}"
        state: link
        target: "{{ __vault_server_decided.next_release }}"
      - path: "/usr/local/bin/{{ __vault_server_profile.binary }}"
        state: link
        target: "{{ __vault_server_current }}/{{ __vault_server_profile.binary }}"
      - path: "/etc/logrotate.d/{{ vault_product }}"
        content: "{{ lookup('ansible.builtin.template', 'logrotate.j2') }}"
      - path: "/etc/profile.d/{{ vault_product }}.sh"
        content: "{{ lookup('ansible.builtin.template', 'profile.sh.j2') }}"
      - path: "/etc/apt/apt.conf.d/20{{ vault_product }}"
        content: "{{ lookup('ansible.builtin.template', 'apt.conf.j2') }}"
  register: __vault_server_files

# A deployment runs on all nodes at once. rotate_tls installs a new certificate on one node at a time, and can roll it back.
- name: Write the TLS files, except a certificate that rotate_tls must install
  ansible.builtin.include_tasks: write-tls.yml
  when: __vault_server_decided.write_tls
