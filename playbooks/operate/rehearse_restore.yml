# Opens the newest backup with the operators' key shares, to show that it can be restored. Runbook: docs/runbooks/rehearse-restore.md
#
# What it does     restores the backup to a temporary server on a node, without tokens and without users' secrets; sends your shares.
#                  With enough shares it reads the data, ends the server and records the date for show-status
# What it needs    your PGP key (GNUPGHOME, agent, smart card); SSH to the nodes; a threshold of operators within a day.
#                  -e record=recovery-tests.md adds a dated entry to that file, in the run that sends the last share
# If interrupted   run it again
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

    - name: Open a backup with the operators' shares
      ansible.builtin.import_role:
        name: backup
        tasks_from: open
      vars:
        backup_folder: ""
        backup_before: ""
        backup_record: "{{ record | default('') }}"
        backup_playbook: egi.secrets.operate.rehearse_restore
