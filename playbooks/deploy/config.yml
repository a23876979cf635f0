# Configures auth methods, policies, VOs and rate limits, and revokes the first root token when operators can log in.
# Guide: docs/runbooks/stand-up.md
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Configure the service
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { new_backup: bool }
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
          register: __applied_inventory

        - name: Stop encrypting backups to former operators
          ansible.builtin.include_role:
            name: backup
            tasks_from: drop-recipients
          when: __applied_inventory.summary | length > 0  # the checkout was compared

        - name: Configure auth methods, policies, VOs and quotas
          ansible.builtin.import_role:
            name: vault_config

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: Record legacy logins on nodes that have joined since the migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: watch-new-nodes
      vars:
        migration_moved: "{{ vault_config_outcome.moved }}"
      when: vault_config_outcome.moved | default(0) > 0

    - name: Take a backup, so that a restore does not bring back revoked access
      ansible.builtin.include_role:
        name: backup
        tasks_from: after-revocation
      when:
        - not ansible_check_mode
        - new_backup | default(vault_config_outcome.revokes | default(false)) | egi.secrets.boolean

    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
      when: not __site_checked | default(false)  # site.yml does this once, at its end
