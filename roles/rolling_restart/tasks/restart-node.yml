---
# The steps for one node, rolling_restart_node.
- name: 1. and 2. Check that the cluster stays available without the node, and drain its site
  ansible.builtin.import_tasks: drain-node.yml

- name: 3. Restart the node
  block:
    - name: Check again that the cluster stays available without the node
      egi.secrets.wait_until_healthy:
        versions: "{{ __rolling_restart_done }}"
        restart: "{{ hostvars[rolling_restart_node].vault_node_id }}"
      run_once: true

    # Two runs must never restart two nodes at the same time.
    - name: Check that this run still has the lock
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: lock
        public: false
        rolespec_validate: false

    - name: Restart the server, or roll it back if it does not start
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: restart
      vars:
        __vault_server_with_checksum: false
      when: inventory_hostname == rolling_restart_node

    - name: Record the repair of a node that could not take over
      ansible.builtin.include_tasks: record-repair.yml
      when: __rolling_restart_is_repair

- name: 4. Unseal the node, or end the run for the next operator
  ansible.builtin.import_tasks: unseal.yml

- name: 5. Wait until the node has caught up, and end its site's maintenance
  ansible.builtin.import_tasks: release-node.yml
