---
# Moves the generic names and the leadership away from rolling_restart_node.
- name: Read where the generic names point
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: read-status
    public: false

# Otherwise a checker may move a name to a site that is restarted later, and the name moves twice.
- name: Find sites that can take over the generic names and need no further restart
  egi.secrets.plan_moves:
    away_from: "{{ rolling_restart_plan.order[rolling_restart_turn:] | map('extract', hostvars, 'site_name') }}"
  run_once: true
  register: __rolling_restart_names

- name: Move the generic names in advance
  block:
    - name: Point the generic names to the selected site
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: move
        rolespec_validate: false
      vars:
        endpoint_failover_to: "{{ rolling_restart_move.key }}"
        endpoint_failover_only: "{{ rolling_restart_move.value }}"
      loop: "{{ __rolling_restart_names.moves | dict2items }}"
      loop_control: { loop_var: rolling_restart_move }
  rescue:
    - name: Report names that could not be moved
      ansible.builtin.debug:
        msg: Not all names could be moved in advance. When the site is held, the checkers move them to a site of their choice.
      run_once: true

- name: Drain the node's site
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: hold
    public: false
  vars:
    endpoint_failover_site: "{{ hostvars[rolling_restart_node].site_name }}"
    endpoint_failover_duration: "{{ rolling_restart_hold }}"
    endpoint_failover_why: "{{ rolling_restart_node }} is restarted"
    endpoint_failover_by: "{{ __rolling_restart_holder }}"
