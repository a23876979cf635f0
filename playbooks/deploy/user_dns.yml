# Installs Dynamic DNS for users' VMs, if the group user_dns has a host: docs/runbooks/user-dns.md.
---
- name: Deploy the Dynamic DNS for users
  hosts: user_dns
  gather_facts: false
  become: true
  pre_tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

  roles:
    - role: user_dns
