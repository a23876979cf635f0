# Installs the programs for the teams in team_secrets_teams, on the nodes and on the hosts in the group `team_hosts`.
# Guide: docs/teams.md
#
# Run egi.secrets.deploy.config first, because it creates the teams' mounts, roles and policies.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
# This play includes both groups, so that it also runs with --limit. A team needs no members.
- name: Check the input and the checkout
  hosts: "{{ 'vault:team_hosts' if groups['team_hosts'] | default([]) else lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

    - name: Check the settings of the team hosts
      ansible.builtin.import_role:
        name: team_host
        tasks_from: preflight
      when: "'team_hosts' in group_names"

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability
      become: true

- name: Deploy the monitoring of team secrets
  ansible.builtin.import_playbook: parts/team_watch.yml

- name: Deploy the root passwords and TLS keys of the teams' hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: team_host

- name: End the deployment for teams
  hosts: "{{ 'vault:team_hosts' if groups['team_hosts'] | default([]) else 'vault' }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. To install the programs, run this without --check.' if ansible_check_mode
             else 'The programs for teams are deployed. To verify them, run egi.secrets.operate.show_status.' }}
      run_once: true
