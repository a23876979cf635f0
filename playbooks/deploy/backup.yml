# Installs the backups, the storage quotas and the size limit for the audit log.
# Guide: docs/backup.md
#
# The nodes take encrypted backups in turn, and the other hosts store and verify them. Hosts in the group `backup` take no backups
# themselves. If a node has no credentials yet, you need an operator's login (docs/playbooks.md).
#
# Safety checks   It tests the SSH logins between the hosts. It tests new settings for S3 or SFTP with an upload, except with --check.
#                 If the upload fails, or takes more than 60 seconds, it deploys everything and then fails. Without a login, it adds no
#                 recipient on a node that has some, and fails at its end. Its message says how to go on.
# Host down       Continues on the other hosts, and names the hosts that it has not reached. Run it again when the host is back, because
#                 that host cannot exchange backups with a new host until then.
---
- name: Check the input and the hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Check the hosts that store backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: preflight

- name: Deploy the backups
  ansible.builtin.import_playbook: parts/backup.yml

- name: End the deployment of the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ '' if ansible_check_mode or not ansible_play_hosts | intersect(groups['vault'])
             else 'The backup program is deployed. To see the newest backup, run egi.secrets.operate.show_status.' }}
      run_once: true
