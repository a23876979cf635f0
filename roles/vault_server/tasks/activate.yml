# The last steps of main.yml. The condition of its include must be true whenever one of these is.
- name: Enable or disable automatic certificate renewal
  ansible.builtin.include_role:
    name: node_certificate
  when: __vault_server_decided.configure_renewal

# Always runs for a node without Raft data. Its last task renews the decisions, and with them the condition of the block.
- name: Start the server, unless it runs and nothing has changed
  when: __vault_server_decided.start or __vault_server_changed
  block:
    - name: Copy the record of the last quorum recovery to a new node
      ansible.builtin.copy:
        content: "{{ __vault_server_last_recovery }}"
        dest: "{{ __vault_server_recovery_record }}"
        owner: root
        group: root
        mode: "0644"
      vars:
        __vault_server_last_recovery: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.newest_recovery }}"
      when: not vault_server_state.has_raft_data and __vault_server_last_recovery | length > 0

    # Otherwise the data that the node is about to receive would look like data that operators have put back.
    - name: Remove the record of a restore from a node that has lost that data
      ansible.builtin.file:
        path: "{{ __vault_server_paths.config_dir }}/restore.json"
        state: absent
      when:
        - vault_server_allow_empty_disk | egi.secrets.boolean and not vault_server_state.has_raft_data
        - vault_server_state.restore_ids.left_behind | default('') | length > 0

    - name: Reset the count of failed starts
      ansible.builtin.command:
        argv: [systemctl, reset-failed, "{{ __vault_server_profile.unit }}"]
      changed_when: false
      when: vault_server_state.unit.active in ['failed', 'activating']

    - name: Enable and start the server
      ansible.builtin.systemd_service:
        name: "{{ __vault_server_profile.unit }}"
        enabled: true
        state: started
        daemon_reload: true
      register: __vault_server_started
      failed_when: false  # a later task fails, with the reason from the server
      when: not __vault_server_unit_missing and not __vault_server_decided.damaged and not __vault_server_joins_later

    - name: Read the state of the node again
      ansible.builtin.import_tasks: read-state.yml
      vars:
        __vault_server_with_checksum: "{{ __vault_server_binary_copy is changed }}"
        __vault_server_still_valid: >-
          {{ {} if __vault_server_with_checksum else {'binary': hostvars[inventory_hostname].vault_server_state.binary} }}

- name: Check that the server has started, and can use its data
  egi.secrets.validate:
    what: [server.started]
  when: __vault_server_started.msg is defined or __vault_server_decided.damaged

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
