---
# Returns rolling_restart_node to service after it was unsealed.
- name: Wait until the node has caught up
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done | combine({hostvars[rolling_restart_node].vault_node_id: vault_version}) }}"
    restart: "{{ rolling_restart_takeover.repairs[rolling_restart_turn + 1] | default('') }}"
  run_once: true

- name: Renew the lock
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: lock
    public: false
    rolespec_validate: false

# A node cannot stop in the first ten seconds after a step-down. An early step-down saves this time.
- name: Make the active node step down if it is restarted next
  egi.secrets.step_down:
    node: "{{ hostvars[rolling_restart_plan.order | last].vault_node_id }}"
  run_once: true
  when: __rolling_restart_active_node_is_next

- name: End the maintenance of the node's site
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: restore
    public: false
    rolespec_validate: false
  vars:
    endpoint_failover_site: "{{ hostvars[rolling_restart_node].site_name }}"
