---
# Finishes the node that an interrupted run, or the previous operator, has left stopped, sealed or drained.
# A process that does not respond may hang or restart in a loop. Wait for it too, and roll it back if necessary.
- name: Start stopped servers, and wait for those that do not respond
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: start
  when: not __rolling_restart_server_answers and not ansible_check_mode

- name: Restart a server that has sealed itself because it lacked the encryption key
  when: vault_server_state.sealed_itself and vault_server_state.server.health.sealed | default(false)
  block:
    - name: Restart the sealed server
      ansible.builtin.systemd_service:
        name: "{{ __rolling_restart_profile.unit }}"
        state: restarted

    - name: Read the state of the restarted server
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state
        rolespec_validate: false

- name: Unseal sealed nodes, or end the run for the next operator
  ansible.builtin.import_tasks: unseal.yml

- name: Find the standbys that cannot take over
  egi.secrets.takeover:
  run_once: true
  register: rolling_restart_takeover
  when: __rolling_restart_decided.own_holds | length > 0

- name: Wait until the node that the interrupted run was restarting has caught up with the cluster
  egi.secrets.wait_until_healthy:
    restart: "{{ rolling_restart_takeover.repairs | first | default('') }}"
  run_once: true
  when: __rolling_restart_decided.own_holds | length > 0

- name: End the maintenance that the interrupted run started
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: restore
  vars:
    endpoint_failover_site: "{{ rolling_restart_site }}"
  loop: "{{ __rolling_restart_decided.own_holds }}"
  loop_control: { loop_var: rolling_restart_site }

- name: Read the state of the nodes again
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state
    public: false
    rolespec_validate: false
