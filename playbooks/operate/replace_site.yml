# Makes the Raft members match the inventory. Use it after a host was lost or moved, or to add or remove a host.
# Runbook: docs/runbooks/replace-site.md
#
# What it does    It prints the plan, takes and tests a snapshot, and removes dead members. It then adds missing hosts one at a time,
#                 and waits until each is a voter that has caught up. Finally, it removes running members, and stops and disables
#                 their servers. An active node steps down first. It adjusts the firewalls of the cluster port, and deletes the hold and
#                 the booked downtimes of a removed site. If it cannot reach a removed host, the next run stops that server.
# Requirements    You need the updated inventory, your PGP key (GNUPGHOME, agent or smart card), and an operator's login
#                 (docs/playbooks.md).
# Options         -e remove=<node>[,<node>] names the members to remove.
#                 -e wipe=true also deletes the server's data, TLS files and unseal bundles on removed hosts.
#                 -e wipe_backups=true deletes the backups and the backup key on removed hosts. The audit log is never deleted.
#                 --check only prints the plan.
# Safety checks   No member is removed if the cluster would lose its quorum. A running member is removed only if the remaining cluster
#                 can tolerate another failure. While any member is unhealthy, the playbook only removes dead members. It never
#                 removes a member that is in the group vault and has its data. A dead member is removed even without a replacement.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  The cluster keeps running. Run the playbook again with the same options. If more shares are needed, the run ends
#                 without an error and says who must continue.
---
# The play below ends if a host is unreachable, so this one finds the reachable hosts.
- name: Find the hosts that can be reached
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { remove: str, wipe: bool, wipe_backups: bool }
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find
      become: false  # so that an error of sudo ends the run in the next task

    - name: Check that the hosts are supported
      egi.secrets.platform:
      when: reachability_contact is reachable
      any_errors_fatal: true

    - name: Read the state of the hosts
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state
        apply: { ignore_unreachable: true }
      when: reachability_contact is reachable

    - name: Group the hosts that can be reached
      ansible.builtin.group_by:
        key: reached
      changed_when: false
      when: vault_server_state | default(none) is not none

    - name: Check that at least one host can be reached
      ansible.builtin.assert:
        that: groups['reached'] | default([]) | length > 0
        fail_msg: No host of the group vault can be reached by SSH. Nothing was changed.
        quiet: true
      run_once: true

- name: Make the Raft members match the inventory
  hosts: vault:&reached
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    membership_remove: "{{ remove | default('', true) | split(',') | map('trim') | select | list }}"
    membership_wipe: "{{ wipe | default(false) | egi.secrets.boolean }}"
    membership_wipe_backups: "{{ wipe_backups | default(false) | egi.secrets.boolean }}"
    membership_leaving: >-
      {{ groups['all'] | difference(groups['vault']) | map('extract', hostvars) | selectattr('vault_api_address', 'defined')
         | selectattr('vault_node_id', 'in', membership_remove) | map(attribute='inventory_hostname') }}
    vault_cluster_hosts: "{{ groups['vault'] + membership_leaving }}"  # a member that leaves may be the active node
  tasks:
    - name: Check that the checkout is up to date
      egi.secrets.applied_inventory:
        state: checked
      run_once: true
      register: vault_config_applied_inventory

    - name: Check that no host has a server from another installation
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: check-host

    - name: Compare the members of Raft with the inventory, and print the plan
      ansible.builtin.import_role:
        name: membership
        tasks_from: preflight

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Plan again under the lock, and stop servers that an earlier run removed
          ansible.builtin.import_role:
            name: membership
            tasks_from: prepare

        - name: Take a snapshot before a member is removed
          when: membership_plan.removals | length > 0
          block:
            - name: Download the release, which tests the snapshot
              ansible.builtin.include_role:
                name: vault_server
                tasks_from: download-release

            - name: Use the newest copy of the unseal bundle for the test
              ansible.builtin.include_role:
                name: vault_cluster
                tasks_from: compare-bundles
              vars:
                vault_cluster_hosts: "{{ __membership_staying }}"
              when: inventory_hostname in __membership_staying

            - name: Take a snapshot and test it
              ansible.builtin.include_role:
                name: vault_cluster
                tasks_from: snapshot
              vars:
                vault_cluster_proof_binary: "{{ vault_server_release.path }}"
                vault_cluster_snapshot_label: before-removal

        - name: Add and remove members one at a time
          ansible.builtin.include_role:
            name: membership
            tasks_from: change
          loop: "{{ membership_plan.changes }}"
          loop_control: { loop_var: membership_change }

        - name: Verify the members, and close their firewalls to all other hosts
          ansible.builtin.import_role:
            name: membership
            tasks_from: verify

        - name: End the maintenance of removed sites
          ansible.builtin.include_role:
            name: endpoint_failover
            tasks_from: release-unknown-sites
          when: endpoint_failover_names | default([]) | length > 0

        - name: Print the result and the next step
          egi.secrets.show:
            last: true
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

    - name: End the run
      egi.secrets.end_run:
      run_once: true
