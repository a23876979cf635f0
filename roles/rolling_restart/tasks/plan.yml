---
# Do this after the snapshot, because the generic names may have moved while it was taken.
- name: Read where the generic names point
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: read-status
    public: false

- name: Decide on the order of the restarts
  egi.secrets.plan_restarts:
  run_once: true
  register: rolling_restart_plan

- name: Print the plan
  egi.secrets.show:
    msg: "{{ rolling_restart_plan.description }}"
  run_once: true

- name: Report that the generic names cannot be moved without a DynDNS service
  ansible.builtin.debug:
    msg: The inventory has no DynDNS service. A generic name is unavailable while the node that it points to restarts.
  run_once: true
  when:
    - endpoint_failover_names | default([]) | length > 0
    - endpoint_failover_names | egi.secrets.movable_names(endpoint_failover_dyndns_url | default('')) | length == 0
    - rolling_restart_plan.order | length > 0

# While a standby cannot take over, only its repair is possible. Each site is checked again at its turn.
- name: Check that each site can be drained, before the first restart
  egi.secrets.check_drain:
    site: "{{ hostvars[item].site_name }}"
  loop: "{{ rolling_restart_plan.order[:1] if rolling_restart_takeover.repairs else rolling_restart_plan.order }}"
  loop_control: { break_when: [_task.result is failed] }
  run_once: true
  # Check mode has not ended the hold of an interrupted run.
  when: not (ansible_check_mode and __rolling_restart_decided.own_holds)
