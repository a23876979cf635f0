# The last steps of deploy.yml. The condition of its include must be true whenever one of these is.
- name: Enable or disable automatic certificate renewal
  ansible.builtin.include_role:
    name: node_certificate
  when: __vault_server_decided.configure_renewal

- name: Start the server, unless it runs and nothing has changed
  ansible.builtin.include_tasks: ensure-running.yml
  when: __vault_server_decided.start or __vault_server_changed

- name: Reload the certificate
  ansible.builtin.include_tasks: reload-certificate.yml
  when: __vault_server_decided.reload_certificate

- name: Report a pending restart
  ansible.builtin.debug:
    msg: >-
      restart pending on {{ inventory_hostname }}: {{ vault_server_state.restart_pending | join('; ') }}. To restart the servers one after
      the other, run egi.secrets.operate.upgrade_cluster.
  when: vault_server_state.restart_pending | length > 0

- name: End check mode early for a host that has no server yet
  when: __vault_server_unit_missing
  block:
    - name: Report what cannot be checked
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} has no server yet. The steps after its first start cannot be checked."

    - name: End the check of this host
      ansible.builtin.meta: end_host
