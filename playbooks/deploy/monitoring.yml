# Installs the login probes, and the metrics, alerts and heartbeats that the inventory configures.
# Guide: docs/monitoring.md
#
# Nodes and backup hosts publish metrics, and the hosts in the group `monitoring` get Prometheus. To use your own Prometheus instead,
# put its addresses into monitoring_clients. If monitoring_heartbeat_urls is set, the nodes send heartbeats. If monitoring_audit_host
# is set, they send the audit log to that host (see docs/audit.md).
#
# Safety checks   It warns if the receiver refuses a heartbeat. egi.secrets.site fails then, and also if a node has never sent one.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Check the input, and find the hosts that are down
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  max_fail_percentage: 0
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

    - name: Check the monitoring host
      ansible.builtin.import_role:
        name: monitoring_server
        tasks_from: preflight
      become: true
      when: "'monitoring' in group_names"

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

- name: Check the hosts that publish metrics
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the settings of the metrics
      ansible.builtin.import_role:
        name: monitoring
        tasks_from: preflight
        rolespec_validate: false  # it declares no option

- name: Publish the nodes' metrics
  ansible.builtin.import_playbook: parts/exporters.yml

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
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ '' if ansible_check_mode
             else 'The monitoring is deployed. To test the notifications, run egi.secrets.operate.test_alarm.' }}
      run_once: true
