# An operator's own playbook, written for the release 3a9f7d2.
---
- name: Make the Raft members match the inventory
  hosts: vault
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: membership

- name: Restart the servers
  hosts: vault
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: rolling_restart
