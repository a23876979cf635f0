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
      when: not __site_checked | default(false)  # site.yml has already run this check

    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

- name: Deploy the monitoring of team secrets
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Install team-watch
      ansible.builtin.include_role:
        name: team_secrets
      when: team_secrets_teams | default([]) | length > 0

    - name: Check whether team-watch is still installed although no team is declared
      ansible.builtin.stat:
        path: /etc/team-watch
      register: team_secrets_installed
      when: team_secrets_teams | default([]) | length == 0

    - name: Remove team-watch
      ansible.builtin.include_role:
        name: team_secrets
        tasks_from: remove
      when: team_secrets_installed.stat.exists | default(false)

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
    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
      when: not __site_checked | default(false)  # site.yml does this once, at its end
