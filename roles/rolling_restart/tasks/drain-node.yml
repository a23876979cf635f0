---
# Moves the generic names and the leadership away from rolling_restart_node, if the cluster can do without it.
- name: Renew the lock
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: lock
    public: false
    rolespec_validate: false

- name: Check that the cluster stays available without the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
    restart: "{{ hostvars[rolling_restart_node].vault_node_id }}"
  run_once: true

- name: Drain the node's site
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: drain
    public: false
    rolespec_validate: false
  vars:
    endpoint_failover_site: "{{ hostvars[rolling_restart_node].site_name }}"
    endpoint_failover_duration: "{{ rolling_restart_hold }}"
    endpoint_failover_why: "{{ rolling_restart_node }} is restarted"
    endpoint_failover_by: "{{ __rolling_restart_holder }}"
    __endpoint_failover_stopping: "{{ rolling_restart_plan.order[rolling_restart_turn:] | map('extract', hostvars, 'site_name') }}"
