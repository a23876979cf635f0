---
# The steps of playbooks/operate/upgrade_cluster.yml, for a playbook of your own. Change both files together.
#
# The files of this role import other roles where they can, because an include is a task on every host. They validate the variables of
# another role only at its first use.
- name: Restart the servers that have a pending upgrade or configuration change
  any_errors_fatal: true
  block:
    - name: Check members, versions and free disk space
      ansible.builtin.import_tasks: preflight.yml

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Install the release, and resume an interrupted run
          ansible.builtin.import_tasks: prepare.yml

        - name: Take a snapshot and test it
          ansible.builtin.import_tasks: snapshot.yml

        - name: Decide on the order of the nodes, standbys first
          ansible.builtin.import_tasks: plan.yml

        - name: For one node after the other - drain, restart, unseal, wait until healthy
          ansible.builtin.include_tasks: restart-node.yml
          loop: "{{ rolling_restart_plan.order }}"
          loop_control: { loop_var: rolling_restart_node, index_var: rolling_restart_turn }
          when: not ansible_check_mode

        - name: Verify the cluster
          ansible.builtin.import_tasks: verify.yml

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
