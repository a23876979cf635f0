# Installs the login probes, and the metrics, alerts and heartbeats that the inventory configures.
# Guide: docs/monitoring.md
#
# Nodes and backup hosts publish metrics, and the hosts in the group `monitoring` get Prometheus. To use your own Prometheus instead,
# put its addresses into monitoring_clients. If monitoring_heartbeat_urls is set, the nodes send heartbeats. If monitoring_audit_host
# is set, they send the audit log to that host (see docs/audit.md).
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Check the input, and find the hosts that are down
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns', 'monitoring') }}"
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

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

- name: Publish the nodes' metrics
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Validate the host and the settings
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: preflight
      when: not __site_checked | default(false)

    - name: Install the health check of the users' auth methods, mounts and policies
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: users-path
      when: "'vault' in group_names"

    # An import, so that the conditions of this play see the role's defaults.
    - name: Install the exporters
      ansible.builtin.import_role:
        name: monitoring
      when: monitoring_clients | length > 0

    - name: Enable or disable forwarding of the audit log to a central host
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: "{{ 'ship-audit' if monitoring_audit_host else 'stop-shipping-audit' }}"
      when: "'vault' in group_names"

    - name: Install the heartbeat
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: heartbeat
      when: "'vault' in group_names and inventory_hostname in monitoring_heartbeat_urls"

- name: Install Prometheus
  hosts: "{{ lookup('egi.secrets.hosts', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: monitoring_server

- name: End the deployment of the monitoring
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
      when: not __site_checked | default(false)  # site.yml does this once, at its end
