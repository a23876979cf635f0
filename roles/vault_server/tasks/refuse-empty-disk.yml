# A reinstalled host with a member's name would vote at once, with an empty log, and acknowledged data could be lost. So its old
# peer must be removed first.
- name: Wait until autopilot no longer lists removed members
  ansible.builtin.import_tasks: wait-for-members.yml
  when: __vault_server_raft_members.without_data | length > 0 and not vault_server_members_changing | egi.secrets.boolean

- name: Check that a node with an empty disk is not a member of Raft
  egi.secrets.validate:
    what: [server.empty_disk]
  any_errors_fatal: true  # the next tasks submit shares to all nodes at once
  when: vault_server_state.has_raft_data is false
