# Changes nothing. Other roles and show_status read vault_server_state, or the error in vault_server_state_result.
- name: Read the state of the node
  egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_read_options }}"}
  register:
    vault_server_state_result: _task.result
    vault_server_state: __vault_server_newest_state
    __vault_server_decided: __vault_server_decisions
