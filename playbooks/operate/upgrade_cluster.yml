# Restarts the servers one at a time, until all run the version and configuration in the inventory. The hosts are not rebooted.
# Runbook: docs/runbooks/upgrade-cluster.md
#
# What it does    It tests the new release on a temporary server on this controller, installs it next to the old one, takes a snapshot, and
#                 tests that too. Then, for each node and beginning with the standbys, it moves the generic names and the leadership away,
#                 restarts the server (which seals it), submits your shares, and waits until the node is a healthy voter that has caught up.
#                 Each node keeps the previous release. The last run gives the new version to the monitoring host, or asks you to run
#                 egi.secrets.deploy.monitoring.
# Requirements    Set vault_version and any other changes in the inventory. All members must be reachable. You need your PGP key (GNUPGHOME,
#                 agent or smart card), and an operator's login (docs/playbooks.md). Your controller needs Linux, the nodes' CPU
#                 architecture, and access to port 53 of the DNS servers.
# Safety checks   The playbook rejects a faulty release, a downgrade (except from a faulty release), a different major version, and a
#                 member without Raft data. No server is restarted while the cluster cannot tolerate the loss of a node, or while
#                 another operator has drained a site.
# Rollback        If a server does not start, it is rolled back to its previous release and configuration. No other node is restarted.
# Host down       Refuses to run, and changes nothing.
# If interrupted  The cluster keeps running. Any operator can run the playbook again. It finishes the current node, and then continues. If
#                 more shares are needed, the run ends without an error and says who must continue.
---
- name: Restart the servers that have a pending upgrade or configuration change
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Check members, versions and free disk space
      ansible.builtin.import_role:
        name: rolling_restart
        tasks_from: preflight

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Test and install the release, and resume an interrupted run
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: prepare

        - name: Take a snapshot, test it, and decide on the order of the nodes, standbys first
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: plan

        # Ansible cannot loop over a block, so these steps are in roles/rolling_restart/tasks/restart-node.yml:
        #   1. Check that the cluster stays available without the node     drain-node.yml
        #   2. Drain the node's site, and wait for the DNS TTL             drain-node.yml
        #   3. Restart the node, or roll it back if it does not start      restart.yml of the role vault_server
        #   4. Unseal the node, or end the run for the next operator       unseal.yml
        #   5. Wait until the node has caught up, and end the maintenance  release-node.yml
        - name: For one node after the other - drain, restart, unseal, wait until healthy
          ansible.builtin.include_role:
            name: rolling_restart
            tasks_from: restart-node
          loop: "{{ rolling_restart_plan.order }}"
          loop_control: { loop_var: rolling_restart_node, index_var: rolling_restart_turn }
          when: not ansible_check_mode

        - name: Verify the cluster
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: verify
          when: not ansible_check_mode

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

- name: Update the version in the alert about new releases
  hosts: "{{ lookup('egi.secrets.hosts', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Give the monitoring host the version that all servers run
      ansible.builtin.include_role:
        name: monitoring_server
        tasks_from: update-version
      when:
        - hostvars[groups['vault'][0]].rolling_restart_health.leader is defined  # the play above has verified the cluster
        - hostvars[groups['vault'][0]].vault_newest_release_url | default('', true) | length > 0
