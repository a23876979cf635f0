---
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
