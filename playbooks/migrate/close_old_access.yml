# Closes everything that the old service has left open. Guide: docs/migration.md
#
# What it does     revokes all tokens and lockers from before the move; deletes the old logins, roles, policies and groups that the
#                  inventory does not declare. --check lists them. Secrets stay
# What it needs    an operator's access token in OIDC_ACCESS_TOKEN
# What it refuses  a service on which egi.secrets.site has not run
# If interrupted   run it again
---
- name: Close the old service's logins
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Close the old logins, tokens and lockers
          ansible.builtin.import_role:
            name: migration
            tasks_from: close-old-access

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
