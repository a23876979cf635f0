---
# The second play of playbooks/operate/replace_site.yml, for a playbook of your own. Change both files together.
- name: Read the state of the hosts, unless look.yml has read it
  ansible.builtin.include_tasks: look.yml
  when: vault_server_state is not defined

- name: Make the Raft members match the inventory
  any_errors_fatal: true
  vars:
    vault_cluster_hosts: "{{ groups['vault'] + membership_leaving }}"  # a member that leaves may be the active node
  block:
    - name: Fail if a host has a server that this collection did not install
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: check-host

    - name: Compare the members of Raft with the inventory, and print the plan
      ansible.builtin.import_tasks: preflight.yml

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Plan again under the lock, and stop servers that an earlier run removed
          ansible.builtin.import_tasks: prepare.yml

        - name: Take a snapshot before a member is removed
          ansible.builtin.include_tasks: snapshot.yml
          when: membership_plan.removals | length > 0

        - name: Add and remove members one at a time
          ansible.builtin.include_tasks: change.yml
          loop: "{{ membership_plan.changes }}"
          loop_control: { loop_var: membership_change }

        - name: Verify the members, and close their firewalls to all other hosts
          ansible.builtin.import_tasks: verify.yml

        - name: End the maintenance of removed sites
          ansible.builtin.include_role:
            name: endpoint_failover
            tasks_from: release-unknown-sites
          when: endpoint_failover_names | default([]) | length > 0

        - name: Print the result and the next step
          ansible.builtin.debug:
            msg: >-
              The members of Raft are {{ membership_plan.peers | sort | join(', ') }}. All are healthy voters that have caught up.
              {{ 'Not a member yet: ' ~ missing | join(', ') ~ '. Make the host reachable by SSH, then run
              egi.secrets.operate.replace_site again with the same options.' if missing | length > 0 else
              'Next, run egi.secrets.site. It gives the services and the failover checkers the new list of nodes.' }}
              {{ 'Then run egi.secrets.operate.rekey: until then, a node that has joined does not unseal itself.'
              if auto_unseal_enabled | default(false) | egi.secrets.boolean else '' }}
          vars:
            missing: "{{ groups['vault'] | map('extract', hostvars, 'vault_node_id') | difference(membership_plan.peers) }}"
          run_once: true

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
