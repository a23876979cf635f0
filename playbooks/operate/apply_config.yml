# Applies changes to auth methods, policies, VOs and rate limits through the API.
# Runbook: docs/runbooks/pull-request.md
#
# Requirements    You need an operator's login (docs/playbooks.md). The ansible-vault password is needed only for auth methods
#                 that have a secret. SSH and sudo are needed only for the backups before the deletion of secrets and after a change
#                 of access. Without them, a run that should delete secrets only revokes, and fails at its end. It also needs them to
#                 stop encrypting backups to a removed or replaced PGP key, and fails at its end until that is done.
# Options         -e new_backup=false skips both backups, and one that an earlier run still owes.
#                 -e generate_keys=true generates the declared keys that a restored backup lacks.
#                 -e egi_secrets_require_current_inventory=false applies a checkout that is behind, or has uncommitted changes
#                 (docs/playbooks.md#checkouts).
# Safety checks   The playbook rejects an invalid inventory, and any change that would lock the operators out. It does not run during
#                 the migration from an old Vault.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  Run the playbook again.
---
- name: Apply the changes of the configuration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { new_backup: bool, generate_keys: bool }
      run_once: true

    - name: Check that no migration from an old Vault is in progress
      ansible.builtin.assert:
        that: groups['old_vault'] | default([]) | length == 0
        fail_msg: The inventory has the group old_vault. Run egi.secrets.deploy.config, which checks the state of the migration first.
        quiet: true
      run_once: true

    - name: Validate the auth methods, policies and VOs
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: validate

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

            - name: Apply the changes, and print them
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: apply
              vars:
                __vault_config_comparing: true  # secrets that cannot be decrypted stay as they are on the server

            - name: Create the keys of teams, and allow new keys again after a restore
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: finish

          always:
            - name: Release the lock
              ansible.builtin.import_role:
                name: vault_cluster
                tasks_from: unlock

      always:
        - name: Take a backup, so that a restore neither brings back revoked access nor loses a new key
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: take-owed-backup

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'There are no changes to apply.' if vault_config_outcome is not changed and __vault_config_teams is not changed
             else 'Nothing was changed. To apply the changes above, run this without --check.' if ansible_check_mode
             else 'The changes above are applied. To verify the service, run egi.secrets.operate.show_drift.' }}
      run_once: true
