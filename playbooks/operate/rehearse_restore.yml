# Tests that the newest backup can be restored and unsealed with the operators' shares.
# Runbook: docs/backup.md#rehearse-a-restore
#
# What it does    It restores the backup, without tokens and users' secrets, to a temporary server on a node, and submits your shares.
#                 When the threshold is reached, it reads the data, stops the temporary server, and records the date for show_status.
# Requirements    You need your PGP key (GNUPGHOME, agent or smart card) and SSH and sudo on the nodes. Enough operators to reach
#                 the threshold must run the playbook within one day, after which the temporary server stops by itself.
# Options         -e record=recovery-tests.md appends the date, the result, the backup, the share-holders and what was not tested
#                 to that file. Use it in the run that submits the last share.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: Rehearse a restore
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { record: str }
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find
      become: false  # a node on which sudo fails is skipped later

    - name: Restore a backup to a temporary server, and submit your shares
      ansible.builtin.import_role:
        name: backup
        tasks_from: open
      vars:
        backup_folder: ""
        backup_before: ""
        backup_record: "{{ record | default('') }}"
        backup_playbook: egi.secrets.operate.rehearse_restore

    - name: End the run
      egi.secrets.end_run:
        then: Only the backups on the other hosts were considered.
      run_once: true
