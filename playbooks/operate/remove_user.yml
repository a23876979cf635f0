# Removes the folder and the entities of a user who has left or who abuses the service.
# Runbook: docs/runbooks/remove-user.md
#
# What it does    It takes a backup, and waits until another host has verified it. It then revokes the user's tokens, and deletes
#                 their secrets without reading them. A blocked user stays blocked, also in the Dynamic DNS for users, where their
#                 hosts are not deleted. Finally, it takes a second backup that includes the removal.
# Requirements    You need an operator's login (docs/playbooks.md), and SSH and sudo on the nodes, the backup hosts and the Dynamic
#                 DNS host.
# Options         -e person=<full subject at Check-in> selects the user (required).
#                 -e new_backup=false skips both backups, and relies on the newest verified backup. Later writes are lost.
#                 --check only checks the subject and the backups.
# Safety checks   Nothing is deleted without a verified backup. A shortened subject is rejected, and you cannot remove yourself.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again. It names the backup of the first run. Until then, the user may be blocked.
---
- name: Remove a user
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_config_person: "{{ person | default('') }}"
    vault_config_person_state: removed
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { person: str, new_backup: bool }
      run_once: true

    - name: Check the user's subject and the operator's login
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: change-person
      vars: { __vault_config_person_quiet: true }
      check_mode: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Take a backup, and let the other hosts verify it
          ansible.builtin.import_role:
            name: backup
            tasks_from: take
          vars:
            backup_take_new: "{{ new_backup | default(true) | egi.secrets.boolean and not ansible_check_mode }}"

        - name: Require a verified backup
          ansible.builtin.assert:
            that: backup_taken | length > 0
            fail_msg: >-
              There is no {{ 'new ' if wants_new else '' }}verified backup. {{ backup_problem }}
              {{ 'If an older one exists, add -e new_backup=false to rely on it.' if wants_new else 'Repair the backups first.' }}
              To lock the user out now, run egi.secrets.operate.block_user. Nothing was removed.
            quiet: true
          vars:
            wants_new: "{{ new_backup | default(true) | egi.secrets.boolean }}"
          run_once: true

        - name: Revoke the user's tokens, and delete their folder and entities
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: change-person
          vars:
            vault_config_person_backup: "{{ backup_taken }}"

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

# One play, so that the backup is also taken if the host of the Dynamic DNS fails.
- name: Update the Dynamic DNS for users, and take a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Keep the user's block in the Dynamic DNS, or list their remaining hosts
      ansible.builtin.include_role:
        name: user_dns
        tasks_from: follow-cluster
      when: "'user_dns' in group_names"

    - name: Take a backup, so that a restore keeps the removal
      ansible.builtin.include_role:
        name: backup
        tasks_from: after-revocation
      when:
        - ('vault' in group_names or 'backup' in group_names) and not ansible_check_mode
        - new_backup | default(true) | egi.secrets.boolean

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. To remove the user, run this without --check.' if ansible_check_mode
             else 'The removal is complete. The database uses the free space again, but does not shrink. See docs/runbooks/remove-user.md.'
             if vault_config_person_changed | default({}) is changed else 'There was nothing to remove.' }}
        then: >-
          A node gets the removal through Raft when it is back. Its backups still have the user's secrets until they expire.
      run_once: true
