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
#                 (docs/runbooks/checkouts.md).
# Safety checks   The playbook rejects an invalid inventory, and any change that would lock the operators out. It does not run during
#                 the migration from an old Vault.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  Run the playbook again.
---
- name: Apply the changes of the configuration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  vars:
    __vault_config_login_role: configurator
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { new_backup: bool, generate_keys: bool }
      run_once: true

    - name: Refuse to run during the migration from an old Vault
      ansible.builtin.fail:
        msg: The inventory has the group old_vault. Run egi.secrets.deploy.config, which checks the state of the migration first.
      run_once: true
      when: groups['old_vault'] | default([]) | length > 0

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

            - name: Apply the changes
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: review

            - name: Create the keys of teams, and check their approvals
              ansible.builtin.include_role:
                name: team_secrets
                tasks_from: configure
              when: __vault_config_has_teams

            - name: Allow new keys again after a restore
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: end-restore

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
      run_once: true
