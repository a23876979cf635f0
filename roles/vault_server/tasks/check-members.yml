# Changes nothing. Stops a run whose inventory is from before a quorum recovery or a change of the members.
- name: Read the state of the node
  ansible.builtin.import_tasks: read-state.yml

- name: Look for a quorum recovery on the members that --limit excludes
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: read-excluded-members
  when:
    - ansible_limit is defined
    - vault_cluster_excluded_records is not defined  # site.yml runs this file twice
    - not vault_server_members_changing | egi.secrets.boolean

- name: Check that no node has data from before a quorum recovery
  ansible.builtin.import_tasks: refuse-old-members.yml

- name: Check that all live members are in the inventory
  ansible.builtin.include_tasks: refuse-unlisted-members.yml
  when: __vault_server_unlisted_members | length > 0 and not vault_server_members_changing | egi.secrets.boolean
