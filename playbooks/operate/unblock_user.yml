# Lets a blocked user log in again.
# Runbook: docs/runbooks/block-user.md
#
# What it does    It removes the block, also in the Dynamic DNS for users. Tokens, lockers and host secrets from before the block stay
#                 invalid.
# Requirements    You need an operator's login (docs/playbooks.md). You need SSH and sudo only on the Dynamic DNS host.
# Options         -e person=<subject at Check-in> selects the user (required).
#                 --check only reports whether the user is blocked.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  Run the playbook again.
---
- name: Unblock a user
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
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
            rolespec_validate: false

        - name: Remove the block
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: change-person
          vars:
            vault_config_person: "{{ person | default('') }}"
            vault_config_person_state: unblocked

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

- name: Unblock the user in the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Remove the block
      ansible.builtin.include_role:
        name: user_dns
        tasks_from: follow-cluster

- name: End the unblocking
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. To unblock the user, run this without --check.' if ansible_check_mode
             else 'The cluster does not block the user. Read the messages above, and tell the user to log in again.' }}
        then: When the host is back, run this playbook again.
      run_once: true
