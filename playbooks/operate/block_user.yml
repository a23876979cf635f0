# Blocks a person whose account, laptop or VM was stolen. Runbook: docs/runbooks/block-user.md
#
# What it does     closes every login of the person; ends their tokens and lockers for good; verifies both; names wrapped answers that
#                  are still open. Their secrets stay. Then blocks them and their hosts in the Dynamic DNS for users, if there is one.
#                  Last, takes a backup that has the block, unless you add -e new_backup=false
# What it needs    -e person=<subject at Check-in>; -e why='…' for the status; an operator's access token in OIDC_ACCESS_TOKEN.
#                  SSH and sudo on the host of the Dynamic DNS. Without them, the cluster has the block, and the run fails.
#                  Without SSH and sudo on the nodes, the run only warns that no backup was taken
# What it refuses  your own login; a person that is not one subject
# If interrupted   run it again
---
- name: Block a person
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { person: str, why: str, all_wrapped: bool, new_backup: bool }
      run_once: true

    - name: Hold the lock, so that monitoring does not report a change by hand
      block:
        - name: Take the lock if it is free
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: try-lock

        - name: Close the logins, and end the tokens
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: change-person
          vars:
            vault_config_person: "{{ person | default('') }}"
            vault_config_person_state: blocked
            vault_config_person_why: "{{ why | default('') }}"
            vault_config_person_all_wrapped: "{{ all_wrapped | default(false) | egi.secrets.boolean }}"

        - name: Report the result
          egi.secrets.show:
            msg: "{{ vault_config_person_changed.messages }}"
          run_once: true

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

# One play, so that the backup is also taken if the host of the Dynamic DNS fails.
- name: Block the person in the Dynamic DNS for users, and take a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Close the API and the web page, end the secrets of the hosts, and remove their records
      ansible.builtin.include_role:
        name: user_dns
        tasks_from: follow-cluster
      when: "'user_dns' in group_names"

    - name: Take a backup, so that a restore keeps the block
      ansible.builtin.include_role:
        name: backup
        tasks_from: after-revocation
      when:
        - "'vault' in group_names and not ansible_check_mode"
        - new_backup | default(true) | egi.secrets.boolean
