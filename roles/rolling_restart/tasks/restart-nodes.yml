---
# Only now: the DNS names of the service may have moved while the snapshot was taken.
- name: Read where the generic names are
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: read-status

- name: Set the order of the restarts
  ansible.builtin.set_fact:
    rolling_restart_order: "{{ __rolling_restart_pending }}"
    rolling_restart_done: {}
  run_once: true

- name: Print the plan
  ansible.builtin.debug:
    msg: "{{ __rolling_restart_plan.description }}"
  run_once: true

- name: Restart one node after the other
  ansible.builtin.include_tasks: node.yml
  loop: "{{ rolling_restart_order }}"
  loop_control: { loop_var: rolling_restart_node }
  when: not ansible_check_mode
