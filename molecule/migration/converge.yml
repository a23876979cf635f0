# Prepares the hosts of the old service. The tests set up its keys and its content.
---
- name: Install the old Vault with a script
  hosts: "{{ scenario_old_group | default('old_vault') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Copy the binary and the TLS files
      ansible.builtin.copy:
        src: "{{ item.key }}"
        dest: /root/{{ item.value }}
        mode: "0600"
      loop: "{{ files | dict2items }}"
      vars:
        files: >-
          {{ {vault_cache_dir ~ '/vault/bin/vault': 'vault', vault_server_tls_ca_file: 'ca.crt',
              vault_server_tls_certificate_file: 'tls.crt', vault_server_tls_key_file: 'tls.key'} }}

    - name: Run the script
      ansible.builtin.script:
        cmd: install-old-vault {{ vault_node_fqdn }} {{ ansible_play_hosts | map('extract', hostvars, 'vault_node_fqdn') | join(' ') }}
        creates: /etc/vault.d/vault.hcl
