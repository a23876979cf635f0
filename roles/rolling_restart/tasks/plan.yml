---
# Only now: the DNS names of the service may have moved while the snapshot was taken.
- name: Read where the generic names are
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: read-status

- name: Decide on the order of the restarts
  egi.secrets.plan_restarts:
  run_once: true
  register: rolling_restart_plan

- name: Print the plan
  ansible.builtin.debug:
    msg: "{{ rolling_restart_plan.description }}"
  run_once: true

- name: Check that each site can be drained, before the first restart
  egi.secrets.wait_for_site:
    site: "{{ hostvars[item].site_name }}"
    state: drainable
  loop: "{{ rolling_restart_plan.order }}"
  loop_control: { break_when: [__rolling_restart_drainable is failed] }
  run_once: true
  register: __rolling_restart_drainable
  when: not (ansible_check_mode and __rolling_restart_held)  # check mode has not ended the hold of an interrupted run
