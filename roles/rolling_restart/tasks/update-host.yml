---
# The steps of update_hosts.yml for one host, rolling_restart_node.
- name: Check that the cluster stays available without the node, and drain its site
  ansible.builtin.import_tasks: drain-node.yml

# The server is still running, so a failure causes no outage. The next run continues.
- name: Update the host
  when: inventory_hostname == rolling_restart_node
  block:
    - name: Mark the host for a reboot, in case this run is interrupted
      ansible.builtin.file:
        path: /run/reboot-required  # Debian's marker file, which a reboot removes
        state: touch
        mode: "0644"

    - name: Install the updates of Debian packages
      ansible.builtin.apt:
        upgrade: dist
        lock_timeout: 600  # Debian may be updating packages itself
      environment:
        NEEDRESTART_SUSPEND: "1"  # otherwise it may restart the server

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
  when: inventory_hostname == rolling_restart_node

- name: Record the repair of a node that could not take over
  ansible.builtin.include_tasks: record-repair.yml
  when: __rolling_restart_is_repair

# The server is still sealed, unless it unseals itself. It starts again with the host.
- name: Reboot the host, unless its server was rolled back
  when: inventory_hostname == rolling_restart_node and vault_server_rolled_back is not defined
  block:
    - name: Reboot the host, which can take some minutes
      ansible.builtin.reboot:
        reboot_timeout: 1800
        reboot_command: systemctl reboot  # works without logind too
        # The default command reads the kernel's boot id, which does not change when a container restarts.
        boot_time_command: systemctl show --property UserspaceTimestampMonotonic

    - name: Read the state of the node
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state
        rolespec_validate: false

    - name: Wait until the server responds
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: start

    - name: Check that nothing is left to update
      ansible.builtin.include_tasks: read-updates.yml

- name: Unseal the node, or end the run for the next operator
  ansible.builtin.import_tasks: unseal.yml

- name: Wait until the node has caught up, and end its site's maintenance
  ansible.builtin.import_tasks: release-node.yml
