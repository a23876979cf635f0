# A reinstalled host with a member's name would vote at once, with an empty log, and acknowledged data could be lost. So its old
# peer must be removed first.
- name: Check that no node with an empty disk is a member of Raft
  ansible.builtin.include_tasks: check-empty-disks.yml
  when: vault_server_state.has_raft_data is false or __vault_server_empty_members | length > 0
