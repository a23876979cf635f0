# Installs nsupdate.info as the DynDNS server for the generic names.
# Guide: docs/dns.md
#
# You do not need this playbook if the names are registered at EGI's Dynamic DNS.
#
# The playbook refuses a certificate that clients cannot verify with endpoint_failover_dyndns_ca_file.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Deploy the DynDNS server
  hosts: "{{ lookup('egi.secrets.hosts', 'dyndns', expected=true) }}"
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
    - role: dyndns_server

  post_tasks:
    - name: End the run
      egi.secrets.end_run:
      run_once: true
