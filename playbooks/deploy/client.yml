# Installs the command-line client `fedcloud` on users' VMs. The controller downloads each release from PyPI once.
# Guide: docs/other-tools.md#install-the-client-on-vms
#
# The controller verifies the packages' hashes, and the VMs need no package index. The playbook installs `fedcloud` and `secrets-for-vm` in
# /usr/local/bin, and the release in /opt/fedcloudclient/current, whose location is in /etc/default/fedcloud. It writes the default settings
# to /etc/profile.d/fedcloudclient.sh. They also apply in cron jobs, and a user's own settings take precedence.
#
# The CAs of `fedcloud_client_ca_file` replace /usr/local/share/ca-certificates/secret-management-service*.crt. The VM then trusts them for
# every host name, so leave that variable empty for a public CA.
#
# Requirements    Hosts in the group `clients`, with Debian 11 or later, or another Linux with apt and Python 3.9 or later.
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
