---
- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state
    public: false
    rolespec_validate: false
  vars:
    __vault_server_with_checksum: false

- name: Find the standbys that cannot take over
  egi.secrets.takeover:
  run_once: true
  register: rolling_restart_takeover

- name: Check that no restart is pending
  egi.secrets.validate:
    what: [restart.finished]
  run_once: true

- name: Wait until all members are healthy
  egi.secrets.wait_until_healthy:
    versions: "{{ dict(__rolling_restart_members | map(attribute='vault_node_id') | product([vault_version])) }}"
  run_once: true
  register: rolling_restart_health

# Keeps the running release and the one before it. A newer release may have failed to start.
- name: Remove all but two releases
  ansible.builtin.file:
    path: "{{ __rolling_restart_profile.paths.install_dir }}/{{ item }}"
    state: absent
  loop: "{{ vault_server_state.versions.installed | difference([vault_version]) | difference(__rolling_restart_earlier[-1:]) }}"
  when: vault_server_state.versions.running == vault_version and vault_server_state.versions.current == vault_version
  vars:
    __rolling_restart_earlier: >-
      {{ vault_server_state.versions.installed | select('version', vault_version, '<') | community.general.version_sort }}

- name: Print the result
  egi.secrets.show:
    last: true
    msg: >-
      All {{ groups['vault'] | length }} nodes run {{ vault_product }} {{ vault_version }} and the configuration of the inventory.
      {{ 'In this run, %d of %d nodes were restarted. ' | format(rolling_restart_plan.order | length, groups['vault'] | length)
      if rolling_restart_plan.order else '' }}{{ rolling_restart_health.leader }} is the active node, and all members are
      healthy voters that have caught up.
  run_once: true
