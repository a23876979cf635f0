# Lets a blocked person log in again. Runbook: docs/runbooks/block-user.md
#
# What it does     removes the block. Tokens and lockers from before it stay invalid
# What it needs    -e person=<subject at Check-in>; an operator's access token in OIDC_ACCESS_TOKEN. No SSH
# If interrupted   run it again
---
- name: Unblock a person
  hosts: vault
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { person: str }
      run_once: true

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Remove the block
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: change-person
          vars:
            vault_config_person: "{{ person | default('') }}"
            vault_config_person_state: unblocked

        - name: Report the result
          egi.secrets.show:
            msg: "{{ vault_config_person_changed.messages }}"
          run_once: true

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
