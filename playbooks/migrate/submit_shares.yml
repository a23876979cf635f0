# Submits your new unseal key shares while another operator runs the rehearsal or the cutover of a migration.
# Guide: docs/migration.md
#
# What it does    It waits up to an hour for the new shares, and submits yours to the nodes that join the cluster. It ends when the other
#                 operator's run has succeeded.
# Requirements    Start this playbook before the other operator's run. You need your PGP key, and SSH access to the first new node.
#                 The address of your controller must be in migration_operator_addresses.
# Host down       Not affected, because the run that it waits for refuses to start.
# If interrupted  Run the playbook again.
---
- name: Submit the new shares
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Wait for the new shares, and submit yours
      ansible.builtin.import_role:
        name: migration
        tasks_from: submit-shares
