# Restarts the servers one after the other, until all run what the inventory asks for. The hosts are not rebooted.
# Runbook: docs/runbooks/upgrade-cluster.md
#
# What it does   installs the release beside the old one; takes a snapshot and restores it to a temporary server on this controller,
#                as a test. Then for each node, standbys first: moves DNS names and leadership away, restarts the server, which seals
#                it, submits your shares, and waits until the node is a healthy voter that has caught up
# What it needs  vault_version and other changes in the inventory; all members; an operator's access token in OIDC_ACCESS_TOKEN, or a
#                VAULT_TOKEN; your PGP key (GNUPGHOME, agent, smart card)
# What it refuses  an older or another major version; a restart while the cluster cannot lose a node, or while another operator
#                has drained a site; a member without Raft data
# When a server does not start  its previous release and configuration are restored, and no other node is restarted
# When it stops halfway  the cluster is still running. Run it again: it finishes the node in progress and continues. If shares of
#                other operators are missing, it ends without an error and says who must continue
---
- name: Restart servers until all run what the inventory asks for
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Check members, versions and free disk space
      ansible.builtin.import_role:
        name: rolling_restart
        tasks_from: preflight

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Install the release, and finish the node of an interrupted run
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: prepare

        - name: Take a snapshot and test it
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: snapshot

        - name: Decide on the order of the nodes, standbys first
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: plan

        # Ansible cannot loop over a block, so these steps are in roles/rolling_restart/tasks/restart-node.yml:
        #   1. Check that the cluster can lose the node                    check-node.yml
        #   2. Drain its site: names and leadership move, the TTL passes   drain-node.yml
        #   3. Restart the node, or roll it back if it does not start      restart.yml of the role vault_server
        #   4. Unseal the node, or end the run for the next operator       unseal.yml
        #   5. Wait until the node has caught up, and release its site     release-node.yml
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

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
