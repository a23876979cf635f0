# Submits your new key shares while another operator runs the rehearsal or the move. Guide: docs/migration.md
#
# What it does     waits until the new shares exist, and submits yours to the nodes that join. Start it before the other run. It ends after
#                that run has succeeded
# What it needs    your PGP key; SSH to the first new node; your address in migration_operator_addresses
# If interrupted   run it again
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
