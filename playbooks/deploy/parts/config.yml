# A part of site.yml and deploy/config.yml, which check the input first.
---
- name: Configure the service
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false
  tasks:
    - name: Change the service, and take a backup whatever fails
      block:
        - name: Hold the lock while the service is changed
          block:
            - name: Take the lock, and check that the checkout is up to date
              ansible.builtin.import_role:
                name: vault_cluster
                tasks_from: lock
                rolespec_validate: false
              vars: { __vault_cluster_checkout: recorded }

            - name: Stop encrypting backups to former operators
              ansible.builtin.include_role:
                name: backup
                tasks_from: drop-recipients
              when: vault_config_applied_inventory.compared

            - name: Configure auth methods, policies, VOs and quotas
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: deploy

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

      always:
        - name: Take a backup, so that a restore neither brings back revoked access nor loses a new key
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: take-owed-backup
