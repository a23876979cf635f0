# Shows which users and VOs use the most storage.
# Runbook: docs/runbooks/remove-user.md#a-user-stores-too-much
#
# What it does    It adds up the sizes of the records in a snapshot, and prints the largest folders. It reads no value and changes
#                 nothing.
# Requirements    You need an operator's login (docs/playbooks.md), and disk space for the snapshot in TMPDIR. You do not need
#                 SSH.
# Options         -e lines=50 shows more folders.
# Host down       Not affected, because it only needs the API of the active node.
---
- name: Show which folders use the most storage
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { lines: int }
      run_once: true

    - name: Download a snapshot, and add up its records
      egi.secrets.usage:
        shown: "{{ lines | default(10) | egi.secrets.integer }}"
      run_once: true
      register: usage

    - name: Print the largest folders
      egi.secrets.end_run:
        result: "{{ usage.screen + [advice] }}"
      vars:
        advice: >-
          To block a user, run egi.secrets.operate.block_user -e person=<subject>. To delete their folder, see docs/runbooks/remove-user.md.
      run_once: true
