---
# The steps of upgrade-cluster.yml for one node, rolling_restart_node.
- name: Move the generic names and the leadership to other sites
  ansible.builtin.import_tasks: drain-node.yml

- name: Check that the cluster can still lose the node
  egi.secrets.wait_until_healthy:
    versions: "{{ __rolling_restart_done }}"
  run_once: true

# Two runs must never restart two nodes at the same time.
- name: Check that this run still has the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
  run_once: true

- name: Restart the server, or roll it back if it does not start
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: restart
  when: inventory_hostname == rolling_restart_node

- name: Unseal the node, or end the run for the next operator
  ansible.builtin.import_tasks: unseal.yml

- name: Wait until the node has caught up, and release its site
  ansible.builtin.import_tasks: release-node.yml
