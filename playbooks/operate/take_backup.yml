# Takes a backup now, and waits until another host has verified it.
# Runbook: docs/backup.md#take-a-backup-now
#
# What it does    The first reachable node takes a backup, and sends it to the other hosts, which verify it. The run names the hosts
#                 that have not received it.
# Requirements    You need SSH and sudo on one node and on one other host that stores backups, but no token and no PGP key. The
#                 cluster must have an active node.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# Exit code       The exit code is 0 if a host has verified the new backup, even if another host is down. Otherwise it is 2.
# If interrupted  Run the playbook again.
---
- name: Take a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Take a backup, and let the other hosts verify it
      ansible.builtin.import_role:
        name: backup
        tasks_from: take-where-possible

    - name: Check that there is a new verified backup
      ansible.builtin.assert:
        that: (__backup_attempt.sender if ansible_check_mode else __backup_attempt.name) | length > 0
        fail_msg: There is no new verified backup. {{ __backup_attempt.problem }}
        quiet: true
      run_once: true

    - name: End the run
      egi.secrets.end_run:
        result: "{{ [planned if ansible_check_mode else taken] + __backup_attempt.warnings }}"
        then: When a host is back, it gets a new backup automatically.
      vars:
        planned: "{{ __backup_attempt.sender }} would take a backup."
        taken: The backup {{ __backup_attempt.name }} is taken and verified.
      run_once: true
