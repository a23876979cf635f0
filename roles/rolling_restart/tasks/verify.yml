---
- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state
    public: false
    rolespec_validate: false
  vars:
    __vault_server_with_checksum: false
  when: not ansible_check_mode

- name: Find the standbys that cannot take over
  egi.secrets.takeover:
  run_once: true
  register: rolling_restart_takeover
  when: not ansible_check_mode

- name: Find the nodes with a pending restart
  egi.secrets.plan_restarts:
  run_once: true
  register: __rolling_restart_pending

- name: Check that no restart is pending
  ansible.builtin.assert:
    that: __rolling_restart_pending.order | length == 0
    fail_msg: >-
      A restart is still pending on {{ __rolling_restart_pending.order | join(', ') }}. egi.secrets.operate.show_status shows why. Then
      run {{ rolling_restart_playbook }} again.
    quiet: true
  run_once: true
  when: not ansible_check_mode

- name: Wait until all members are healthy
  egi.secrets.wait_until_healthy:
    versions: "{{ dict(__rolling_restart_members | map(attribute='vault_node_id') | product([vault_version])) }}"
  run_once: true
  register: rolling_restart_health
  when: not ansible_check_mode

- name: Remove all but two releases
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: remove-old-releases
    public: false
  when: not ansible_check_mode

- name: Print the result
  ansible.builtin.debug:
    msg: >-
      All {{ groups['vault'] | length }} nodes run {{ vault_product }} {{ vault_version }} and the configuration of the inventory.
      {{ 'In this run, %d of %d nodes were restarted. ' | format(rolling_restart_plan.order | length, groups['vault'] | length)
         if rolling_restart_plan.order else '' }}{{ rolling_restart_health.leader }} is the active node, and all members are
      healthy voters that have caught up.
  run_once: true
  when: not ansible_check_mode
