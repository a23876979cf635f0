# Starts a stopped server with the files that an earlier run installed. If it does not respond, the previous files are restored.
- name: Start the server
  block:
    - name: Reset the count of failed starts
      ansible.builtin.command:
        argv: [systemctl, reset-failed, "{{ __vault_server_profile.unit }}"]
      changed_when: false
      when: vault_server_state.unit.active == 'failed'

    - name: Start the server if it is stopped
      ansible.builtin.systemd_service:
        name: "{{ __vault_server_profile.unit }}"
        state: started
        daemon_reload: true

    - name: Wait until the server responds
      egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_state_options }}"}
      register: __vault_server_answer
      until: (__vault_server_answer.state.server or {}).get('health') is mapping
      retries: 60
      delay: 1

    # The server can be unsealed now. From then on, an older release must not open its data.
    - name: Remove the backup of the previous release
      ansible.builtin.file:
        path: "{{ __vault_server_previous_dir }}"
        state: absent
      changed_when: false  # the rollback copy is temporary
  rescue:
    - name: Roll back to the previous release
      ansible.builtin.include_tasks: roll-back.yml
