# Changes nothing.
- name: Check that the operator has listed the lost hosts
  ansible.builtin.assert:
    that:
      - __recovery_lost | length > 0
      - __recovery_lost | difference(groups['spare'] | default([])) | length == 0
    fail_msg: >-
      In the inventory, move the lost hosts from the group vault to the group spare. Then name them: -e lost=<host>,<host>. Nothing was
      changed.
    quiet: true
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
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: refuse-damaged
  when: vault_server_state.damage is not none

- name: Check that this host has the data of a member
  ansible.builtin.assert:
    that: vault_server_state.has_raft_data
    fail_msg: >-
      {{ inventory_hostname }} has no Raft data. Move it to the group spare. Add it again with egi.secrets.operate.replace_site
      afterwards. Nothing was changed.
    quiet: true

- name: Read the configuration of the server
  ansible.builtin.slurp:
    src: "{{ __recovery_config_dir }}/{{ __recovery_profile.config_file }}"
    armor: false
  register: __recovery_configuration

- name: Check that all other members are listed as lost
  ansible.builtin.assert:
    that: unnamed | length == 0
    fail_msg: >-
      {{ inventory_hostname }} has further members in its configuration: {{ unnamed | join(', ') }}. If they are lost too, name them in
      -e lost=. If not, put them into the group vault. Nothing was changed.
    quiet: true
  vars:
    members: "{{ __recovery_configuration.content | regex_findall('leader_api_addr *= *\"([^\"]+)\"') }}"
    unnamed: "{{ members | difference((groups['vault'] + __recovery_lost) | map('extract', hostvars, 'vault_api_address')) }}"

- name: Check that this node is not active
  ansible.builtin.assert:
    that: not active
    fail_msg: >-
      {{ inventory_hostname }} is active, so the cluster has a quorum. To replace lost members, run egi.secrets.operate.replace_site.
      Nothing was changed.
    quiet: true
  vars:
    active: "{{ vault_server_state.server.leader.is_self | default(false) }}"
