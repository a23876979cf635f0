# Blocks a person whose account, laptop or VM was stolen. Runbook: docs/runbooks/block-user.md
#
# What it does     closes every login of the person; ends their tokens and lockers for good; verifies both; names wrapped answers that
#                  are still open. Their secrets stay. Then blocks them and their hosts in the Dynamic DNS for users, if there is one
# What it needs    -e person=<subject at Check-in>; -e why='…' for the status; an operator's access token in OIDC_ACCESS_TOKEN.
#                  SSH and sudo only on the host of the Dynamic DNS. Without them, the cluster has the block, and the run fails
# What it refuses  your own login; a person that is not one subject
# If interrupted   run it again
---
- name: Block a person
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { person: str, why: str, all_wrapped: bool }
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

- name: Block the person in the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Close the API and the web page, end the secrets of the hosts, and remove their records
      ansible.builtin.include_role:
        name: user_dns
        tasks_from: follow-cluster
