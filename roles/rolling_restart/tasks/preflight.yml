---
- name: Check that this run includes all members
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: require-all-members
    public: false
    rolespec_validate: false

- name: Find the hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Require SSH to every member
  egi.secrets.validate:
    what: [hosts.reachable]
    note: While a member is down, a restart of another one can leave the cluster without a quorum.
  run_once: true

- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state
    public: false
    rolespec_validate: false

- name: Check that the servers can use their data
  egi.secrets.validate:
    what: [server.data]
  any_errors_fatal: true
  when: vault_server_state.damage is not none

# Check this before taking the lock, which would fail with a wrong API port.
- name: Check the changes of settings
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: check-settings
    public: false

- name: Check versions and free disk space
  egi.secrets.validate:
    what: [cluster.restart]
    note: Nothing was changed.
  run_once: true
