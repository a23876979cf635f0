# Installs the failover checker on each node.
# Guide: docs/failover.md
#
# If a checker has no credentials yet, you need an operator's login (docs/playbooks.md). If endpoint_failover_dyndns_url is not
# set, the playbook installs nothing, and removes any installed checkers.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Check the input and the hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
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

    - name: Check that no unfinished migration has reserved the hosts
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

    - name: Check the generic names and their failover
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: preflight

- name: Deploy the failover checkers
  ansible.builtin.import_playbook: parts/failover.yml

- name: End the deployment of the checkers
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'This is what would change. Nothing was changed.' if ansible_check_mode
             else 'The failover checkers match the inventory. egi.secrets.operate.show_status shows their state.' }}
      run_once: true
