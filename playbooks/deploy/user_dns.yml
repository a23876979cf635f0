# Installs the Dynamic DNS for users, if the group `user_dns` has a host.
# Guide: docs/runbooks/user-dns.md
#
# With an operator's login (docs/playbooks.md), the playbook also copies the list of blocked users from the cluster to that host, into
# /var/lib/dyndns/blocked/. If the host has never received the list, the run fails without a login, unless the cluster is down.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Deploy the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  pre_tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

  roles:
    - role: user_dns

  post_tasks:
    - name: End the run
      egi.secrets.end_run:
      run_once: true
