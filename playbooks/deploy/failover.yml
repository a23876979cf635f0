# Installs the failover checker on each node.
# Guide: docs/failover.md
#
# If a checker has no credentials yet, you need an operator's login (docs/playbooks.md). If endpoint_failover_dyndns_url is not
# set, the playbook installs nothing, and removes any installed checkers.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Deploy the failover checkers
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # this playbook also works without a login or an active node
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true
      when: not __site_checked | default(false)  # site.yml has already run this check

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Fail if the hosts are reserved for an unfinished migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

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

        - name: Deploy the checkers
          ansible.builtin.import_role:
            name: endpoint_failover

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
      when: not __site_checked | default(false)  # site.yml does this once, at its end
