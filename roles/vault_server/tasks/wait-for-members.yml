# The members come from the active node's autopilot gauges, which need no token. They show a removed member for up to a minute.
- name: Wait until autopilot no longer lists removed members
  egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_state_options }}"}
  register:
    __vault_server_answer: _task.result
    vault_server_state: __vault_server_newest_state
    __vault_server_decided: __vault_server_decisions
  until: __vault_server_doubtful_members | length == 0
  retries: 14
  delay: 5
  failed_when: false  # a later check of the caller fails, with the reason
