# Changes nothing. plugins/plugin_utils/recovery/restore_plan.py derives __recovery_plan.phase.
- name: Find the hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Require SSH to every member
  egi.secrets.validate:
    what: [hosts.reachable]
    note: A restore must check that no member has data. To restore without a host, move it to the group spare.
  run_once: true

- name: Check that the run includes all members
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: require-all-members

- name: Check the inventory, the hosts and the release
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: preflight
  vars:
    __vault_server_restoring: true

- name: Read the state of the hosts
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state

- name: Check that no host has Raft data, except from an interrupted restore of this backup
  egi.secrets.validate:
    what: [recovery.restore]
  run_once: true
  register: __recovery_plan

- name: Report the checks
  egi.secrets.show:
    last: true
    msg: The hosts are ready for a restore. The backup was not opened, and nothing was changed.
  run_once: true
  when: ansible_check_mode
