# A deployment runs on all nodes at once. rotate_tls.yml installs a new certificate on one node at a time, and can roll it back.
- name: Report that rotate_tls must install the certificate
  ansible.builtin.debug:
    msg: >-
      {{ inventory_hostname }} serves a different certificate from the one in the inventory. To install the new one, run
      egi.secrets.operate.rotate_tls.
  when: __vault_server_decided.defer_certificate and vault_server_state.tls.served is not none

- name: Write the TLS files
  ansible.builtin.include_tasks: write-tls.yml
  when: __vault_server_decided.write_tls
