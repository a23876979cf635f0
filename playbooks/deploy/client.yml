# Installs the command-line client `fedcloud` on users' VMs. The controller downloads each release from PyPI once.
# Guide: docs/runbooks/install-client.md
---
- name: Deploy EGI's client on users' VMs
  hosts: "{{ lookup('egi.secrets.hosts', 'clients', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  pre_tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

  roles:
    - role: fedcloud_client
