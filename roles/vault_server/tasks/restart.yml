# Restarts the server with the release and configuration of the inventory. If it does not respond, the previous ones are restored.
# The first task is outside the block: if it fails, nothing was restarted, and there is nothing to restore.
- name: Back up the running release and configuration, and select the new release
  egi.secrets.host_files:
    files: "{{ (__vault_server_decided.can_back_up | ternary(__vault_server_previous_files, [])) + [__new_release] }}"
  vars:
    __new_release: {path: "{{ __vault_server_current }}", state: link, target: "{{ vault_version }}"}

- name: Restart the server
  block:
    - name: Restart the server, which seals it
      ansible.builtin.systemd_service:
        name: "{{ __vault_server_profile.unit }}"
        state: restarted
        daemon_reload: true

    - name: Wait until the server responds with the new release
      egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_read_options }}"}
      register:
        __vault_server_answer: _task.result
        vault_server_state: __vault_server_newest_state
        __vault_server_decided: __vault_server_decisions
      until: >-
        (__vault_server_answer.state.server or {}).get('health') is mapping
        and __vault_server_answer.state.versions.running == vault_version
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
