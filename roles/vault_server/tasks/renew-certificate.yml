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
    - name: Restore the previous certificate
      ansible.builtin.include_tasks: roll-back-certificate.yml
