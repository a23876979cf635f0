- name: Fail if a node has an empty disk and --limit is used
  ansible.builtin.assert:
    that: vault_server_state.has_raft_data is not false or ansible_play_hosts_all | length == groups['vault'] | length
    fail_msg: >-
      The disk of {{ vault_node_id }} is empty, and only the active node knows whether it is a member of Raft. Run this playbook again
      without --limit.
    quiet: true
  any_errors_fatal: true
  when: not vault_server_allow_empty_disk | egi.secrets.boolean
