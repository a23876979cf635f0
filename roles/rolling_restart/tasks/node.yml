---
# Restarts one node:
#   1. moves the DNS names to other sites, and makes another node active
#   2. restarts the server, which seals it. If it does not start, its previous release is restored
#   3. submits the operator's shares, and waits until the node has caught up
#   4. ends the hold of its site
# Between the steps it renews the lock, and checks that the cluster can lose the node.
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
  run_once: true

- name: Check that the cluster can lose the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
  run_once: true

- name: Read where the generic names are
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: read-status

# Otherwise a checker may move a name to a site that is restarted later, and the name moves twice.
- name: Find sites that can take the names and need no further restart
  egi.secrets.plan_moves:
    away_from: "{{ __rolling_restart_plan.order[rolling_restart_turn:] | map('extract', hostvars, 'site_name') }}"
  run_once: true
  register: __rolling_restart_names

- name: Move the names in advance
  block:
    - name: Move the names
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: move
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
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: drain
  vars:
    endpoint_failover_site: "{{ hostvars[rolling_restart_node].site_name }}"
    endpoint_failover_lasts: "{{ rolling_restart_hold }}"
    endpoint_failover_why: "{{ rolling_restart_node }} is restarted"
    endpoint_failover_by: "{{ __rolling_restart_holder }}"

- name: Install the updates of Debian packages
  ansible.builtin.include_tasks: install-updates.yml
  when: rolling_restart_update_hosts and inventory_hostname == rolling_restart_node

- name: Check that the cluster can lose the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
  run_once: true

# Two runs must never restart two nodes at the same time.
- name: Check that this run still has the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
  run_once: true

- name: Restart the node, or roll it back if it does not start
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: restart
  when: inventory_hostname == rolling_restart_node

- name: Reboot the host
  ansible.builtin.include_tasks: reboot-host.yml
  when: rolling_restart_update_hosts and inventory_hostname == rolling_restart_node and vault_server_rolled_back is not defined

- name: Submit shares to the node
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true
  register: rolling_restart_unseal

- name: Stop if the node was rolled back
  ansible.builtin.include_tasks: stop-after-rollback.yml

- name: End the run if shares of other operators are missing
  ansible.builtin.include_tasks: end-for-next-operator.yml
  when: __rolling_restart_sealed | length > 0

- name: Wait until the node has caught up
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done | combine({hostvars[rolling_restart_node].vault_node_id: vault_version}) }}"
  run_once: true

- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
  run_once: true

# A node cannot stop in the first ten seconds after a step-down. An early step-down saves this time.
- name: Make the active node step down if it is restarted next
  egi.secrets.step_down:
    node: "{{ hostvars[__rolling_restart_plan.order | last].vault_node_id }}"
  run_once: true
  when: __rolling_restart_active_node_is_next

- name: End the hold of the node's site
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: restore
  vars:
    endpoint_failover_site: "{{ hostvars[rolling_restart_node].site_name }}"
