# Changes nothing. Stops a run whose inventory is from before a quorum recovery or a change of the members.
- name: Read the state of the node
  ansible.builtin.import_tasks: read-state.yml

- name: Compare the members with the inventory, unless they are being changed
  when: not vault_server_members_changing | egi.secrets.boolean
  block:
    - name: Wait until autopilot no longer lists removed members
      ansible.builtin.import_tasks: wait-for-members.yml
      when: __vault_server_raft_members.unlisted | length > 0

    - name: Look for a quorum recovery on the members that --limit excludes
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: read-excluded-members
      run_once: true
      when: ansible_limit is defined and vault_cluster_excluded_records is not defined  # site.yml runs this file twice

    # Hosts that were declared lost can come back with their disks: see plugins/module_utils/node/recoveries.py.
    - name: Check that the inventory has all live members, and none from before a quorum recovery
      egi.secrets.validate:
        what: [recovery.old_members, cluster.listed_members]
        note: Nothing was changed.
      run_once: true
      any_errors_fatal: true
