# Installs the certificate of the inventory and reloads the server. If a listener does not serve it, the old one is restored.
# Needs the results of preflight.yml.
- name: Disable automatic certificate renewal
  when: vault_server_state.tls.renewal is not none
  block:
    - name: Remove the renewal timer
      ansible.builtin.include_role:
        name: node_certificate

    - name: Read which certificate the last renewal installed
      ansible.builtin.include_tasks: read-state.yml

- name: Back up the certificate and key in use
  egi.secrets.tls_rollback:
    state: saved
    certificate: "{{ __vault_server_tls_dir }}/server.crt"
    directory: "{{ __vault_server_previous_tls_dir }}"
    served: "{{ (vault_server_state.tls.served or {}).sha256 | default('') }}"

- name: Renew the certificate
  block:
    - name: Write the certificate and key
      ansible.builtin.include_tasks: write-tls.yml
      vars:
        __vault_server_tls_to_write: "{{ __vault_server_tls_pair }}"

    - name: Reload the certificate
      ansible.builtin.include_tasks: reload-certificate.yml

    - name: Verify the certificate on each port and for each name
      egi.secrets.tls_listeners:
        listeners: "{{ [hostvars[inventory_hostname]] | egi.secrets.tls_listeners }}"
        ca_file: "{{ vault_cluster_ca_file }}"
        wanted: "{{ {inventory_hostname: vault_server_tls_checked.certificate.sha256} }}"
        patience: 10
      delegate_to: localhost
      become: false
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      register: __vault_server_served
      failed_when: __vault_server_served.problems | length > 0
      when: not ansible_check_mode
  rescue:
    # The server still serves the old certificate, but could not start again with the new files.
    - name: Read the server's log
      ansible.builtin.command:
        argv: "{{ __vault_server_log_command }}"
      register: __vault_server_log
      changed_when: false

    # The reload below registers the log again, also when it skips that task.
    - name: Save the last lines of the log
      ansible.builtin.set_fact:
        __vault_server_log_of_new_pair: "{{ __vault_server_log_end }}"

    - name: Restore the previous certificate and key
      egi.secrets.tls_rollback:
        state: restored
        certificate: "{{ __vault_server_tls_dir }}/server.crt"
        directory: "{{ __vault_server_previous_tls_dir }}"
        key_group: "{{ __vault_server_user }}"
      register: __vault_server_restored
      failed_when: false  # the next task fails, with the server's log

    - name: Check that the previous certificate was restored
      ansible.builtin.assert:
        that: __vault_server_restored.msg is not defined
        fail_msg: >-
          {{ inventory_hostname }} does not serve its new certificate, and the old one could not be restored:
          {{ __vault_server_restored.msg | default('') }} {{ __vault_server_served.problems | default([]) | join(' ') }} Its server logged:
          {{ __vault_server_log_of_new_pair }}. The server continues with the certificate that it has loaded, but may not start again with
          the files on its disk. Correct the node's TLS files in the inventory, and run egi.secrets.operate.rotate_tls again. No further
          node was changed.
        quiet: true

    - name: Reload the previous certificate
      ansible.builtin.include_tasks: reload-certificate.yml

    - name: Remove the backup of the certificate and key
      ansible.builtin.file:
        path: "{{ __vault_server_previous_tls_dir }}"
        state: absent

    - name: Set the reason for the rollback
      ansible.builtin.set_fact:
        vault_server_certificate_rolled_back: >-
          {{ inventory_hostname }} did not serve its new certificate, and the old one was restored:
          {{ __vault_server_served.problems | default([]) | join(' ') }} Its server logged:
          {{ __vault_server_log_of_new_pair }}
