# Changes nothing.
- name: Check that the operator has listed the lost hosts
  egi.secrets.validate:
    what: [quorum.lost_named]
    note: Nothing was changed.
  run_once: true

- name: Find the hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Require SSH to every surviving member
  egi.secrets.validate:
    what: [hosts.reachable]
    note: >-
      Every host in the group vault must get the new list of members. If a host is lost too, move it to the group spare.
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

- name: Read the state of the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state

- name: Check that the server can use its data
  egi.secrets.validate:
    what: [server.data]
  when: vault_server_state.damage is not none

- name: Check that this host has the data of a member
  egi.secrets.validate:
    what: [quorum.has_data]
    note: Nothing was changed.

- name: Read the configuration of the server
  ansible.builtin.slurp:
    src: "{{ __recovery_config_dir }}/{{ __recovery_profile.config_file }}"
    armor: false
  register: __recovery_configuration

- name: Check that this node is not active, and that all other members are listed as lost
  egi.secrets.validate:
    what: [quorum.survivor]
    note: Nothing was changed.
