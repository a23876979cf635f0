# A part of site.yml and deploy/backup.yml, which check the input first.
---
- name: Deploy the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # this playbook also works without a login or an active node
  tasks:
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Deploy the backups
          ansible.builtin.import_role:
            name: backup
            tasks_from: deploy

        - name: Check that no node encrypts backups to a removed PGP key
          ansible.builtin.include_role:
            name: backup
            tasks_from: drop-recipients
          when: vault_config_applied_inventory.outdated_hosts | length > 0 and inventory_hostname in groups['vault']

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
