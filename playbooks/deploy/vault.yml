# Installs the servers on the hosts in the group `vault`, and joins them into one cluster.
# Guide: docs/runbooks/stand-up.md
#
# The playbook restarts a server only if that server hangs while it is joining the cluster.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A first installation is refused.
---
- name: Deploy the nodes and the cluster
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # before the first ceremony there is no login
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true
      when: not __site_checked | default(false)  # site.yml has already run this check

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Fail if a member is down during the first installation
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: require-cluster
      when: not __site_checked | default(false) and __reachability_down | length > 0

    - name: Fail if the hosts are reserved for an unfinished migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

    - name: Check the operators and their PGP keys
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: preflight
      when: not __site_checked | default(false)

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
          run_once: true

        - name: Check that the checkout is up to date, and record its commit
          egi.secrets.applied_inventory:
          run_once: true

        - name: Deploy the server on each node
          ansible.builtin.import_role:
            name: vault_server

        - name: Initialise, join and unseal the cluster
          ansible.builtin.import_role:
            name: vault_cluster

        - name: Install auto-unseal
          ansible.builtin.include_role:
            name: auto_unseal
          when: auto_unseal_enabled | default(false) | egi.secrets.boolean

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: Print the next step of the first key ceremony
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: next-step
      when: not __site_checked | default(false)  # site.yml does this once, at its end

    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
      when: not __site_checked | default(false)  # site.yml does this once, at its end
