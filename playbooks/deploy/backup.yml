# Installs the backups, the storage quotas and the size limit for the audit log.
# Guide: docs/backup.md
#
# The nodes take encrypted backups in turn, and the other hosts store and verify them. Hosts in the group `backup` take no backups
# themselves. If a node has no credentials yet, you need an operator's login (docs/playbooks.md).
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Deploy the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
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

        - name: Deploy the backups
          ansible.builtin.import_role:
            name: backup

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
