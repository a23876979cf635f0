# Blocks a user whose account, laptop or VM was compromised.
# Runbook: docs/runbooks/block-user.md
#
# What it does    It disables all logins of the user, permanently revokes their tokens and lockers, and verifies both. It lists
#                 wrapped responses that can still be unwrapped. The user's secrets are kept. If you run the Dynamic DNS for users, it
#                 then blocks the user and their hosts there. Finally, it takes a backup that includes the block.
#                 Logins are refused from the first step on. A block never waits for another operator's run.
# Requirements    You need an operator's login (docs/playbooks.md). Without SSH and sudo on the Dynamic DNS host, the user is
#                 blocked in the cluster, but the run fails. Without SSH and sudo on the nodes, the run only warns that no backup was
#                 taken.
# Options         -e person=<subject at Check-in> selects the user (required). You can also give the name of an operator, or a
#                 shortened subject or a locker's entity id from ask_audit.
#                 -e all_wrapped=true also revokes the listed wrapped responses, including those of other users.
#                 -e why='…' gives a reason, which the status shows.
#                 -e new_backup=false skips the backup.
# Safety checks   You cannot block yourself. The value of person must identify exactly one subject.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  Run the playbook again. That also removes its temporary AppRole and policy, whose names begin with change-person.
---
- name: Block a user
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { person: str, why: str, all_wrapped: bool, new_backup: bool }
      run_once: true

    - name: Hold the lock, so that monitoring does not report a manual change
      block:
        - name: Take the lock if it is free
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_lock_if_free: true }

        - name: Block the user's logins, and revoke their tokens
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: change-person
          vars:
            vault_config_person: "{{ person | default('') }}"
            vault_config_person_state: blocked
            vault_config_person_why: "{{ why | default('') }}"
            vault_config_person_all_wrapped: "{{ all_wrapped | default(false) | egi.secrets.boolean }}"

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

# One play, so that the backup is also taken if the host of the Dynamic DNS fails.
- name: Block the user in the Dynamic DNS for users, and take a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Block access to the API and the web UI, revoke the host secrets, and remove the DNS records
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

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. To block the user, run this without --check.' if ansible_check_mode
             else 'The cluster blocks the user. Read the messages above, and continue with docs/runbooks/block-user.md.' }}
        then: A node gets the block through Raft when it is back. If another host is back, run this playbook again.
      run_once: true
