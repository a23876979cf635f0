# Needs vault_server_state. A server that only fails to start is not refused: this run may repair the cause.
- name: Fail if the server cannot use its data
  ansible.builtin.assert:
    that: not __vault_server_decided.damaged
    fail_msg: "{{ __vault_server_damage }}"
    quiet: true
