# Installs the command-line client `fedcloud` on users' VMs. The controller downloads each release from PyPI once.
# Guide: docs/other-tools.md#install-the-client-on-vms
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Deploy EGI's client on users' VMs
  hosts: "{{ lookup('egi.secrets.hosts', 'clients', expected=true) }}"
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

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

  roles:
    - role: fedcloud_client

  post_tasks:
    - name: End the run
      egi.secrets.end_run:
        then: When a VM is back, run this playbook again.
      run_once: true
