# Cancels a booked downtime.
# Runbook: docs/runbooks/drain-site.md#book-a-downtime
#
# What it does    It removes the booking, even if the downtime has already started. It does not move any generic name.
# Requirements    You need an operator's login (docs/playbooks.md).
# Options         -e site=<site> selects the site (required).
#                 -e start=<time> selects the booking if the site has several.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run egi.secrets.operate.show_status to see whether the booking still exists.
---
- name: Cancel a booked downtime
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    endpoint_failover_booking: cancelled
    endpoint_failover_site: "{{ site | default('') }}"
    endpoint_failover_start: "{{ start | default('') }}"
    endpoint_failover_time_zone: "{{ time_zone | default('') }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { site: str, start: time, time_zone: str }
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Cancel the booking
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: book

    - name: End the run
      egi.secrets.end_run:
        then: Its failover checker reads the change when the node is back.
      run_once: true
