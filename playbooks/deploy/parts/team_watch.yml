# A part of site.yml and deploy/teams.yml, which check the input and find the hosts that are down first.
---
- name: Deploy the monitoring of team secrets
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Install team-watch
      ansible.builtin.include_role:
        name: team_secrets
      when: team_secrets_teams | default([]) | length > 0

    # Unlike `stat`, `raw` starts no Python on the host.
    - name: Check whether team-watch is still installed although no team is declared
      ansible.builtin.raw: test ! -e /etc/team-watch || echo /etc/team-watch
      register: team_secrets_installed
      changed_when: false
      check_mode: false
      when: team_secrets_teams | default([]) | length == 0

    - name: Remove team-watch
      ansible.builtin.include_role:
        name: team_secrets
        tasks_from: remove
      when: team_secrets_installed is not skipped and '/etc/team-watch' in team_secrets_installed.stdout
