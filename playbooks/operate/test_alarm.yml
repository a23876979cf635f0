# Raises a test alarm, so that you can check that notifications arrive.
# Runbook: docs/monitoring.md#send-a-test-alarm
#
# What it does    It makes one node report a problem for a limited time. The node's heartbeat stops, and Prometheus fires
#                 SecretsTestAlarm.
# Requirements    You need SSH and sudo on that node. The node must have a heartbeat or publish metrics.
# Options         -e node=<host> selects the node. The default is the first node that is reachable. Its site must not be held.
#                 -e for=30m sets the duration of the alarm. The default is 30 minutes. It must exceed the period plus the grace time
#                 of your heartbeat receiver. To end it early, run `sudo systemctl stop secrets-test-alarm` on the node.
# Host down       Not affected, unless you select that node.
# If interrupted  No action is needed, because the alarm expires.
---
- name: Trigger a test alarm
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    __test_alarm_node: >-
      {{ node | default((ansible_play_hosts_all | reject('in', __reachability_down) | list + __reachability_down) | first) }}
    __test_alarm_lasts: "{{ lookup('ansible.builtin.vars', 'for', default='30m') | egi.secrets.duration_text }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { node: str, for: duration }
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find
      when: node is undefined

    - name: Check that the selected host is a node
      ansible.builtin.assert:
        that: __test_alarm_node in ansible_play_hosts_all
        fail_msg: "node is '{{ __test_alarm_node }}'. Set it to one of {{ ansible_play_hosts_all | join(', ') }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Continue only on the selected node
      ansible.builtin.meta: end_host
      when: inventory_hostname != __test_alarm_node

    - name: End the run if the selected node is down
      ansible.builtin.import_role:
        name: reachability

    - name: Look for the heartbeat and the metrics
      ansible.builtin.command:
        argv: [find, /etc/systemd/system, -maxdepth, "1", -name, secrets-heartbeat.timer, -o, -name, secrets-node-check.service]
      register: __test_alarm_ways
      changed_when: false
      check_mode: false

    - name: Check that the node can send a notification
      ansible.builtin.assert:
        that: __test_alarm_ways.stdout | length > 0
        fail_msg: >-
          {{ inventory_hostname }} has neither a heartbeat nor metrics, so no notification would be sent. Set monitoring_heartbeat_urls, or
          add a monitoring host (docs/monitoring.md). Then run egi.secrets.site.
        quiet: true

    - name: Start the test alarm  # noqa: command-instead-of-module - the module starts no transient unit
      ansible.builtin.shell: |
        systemctl stop secrets-test-alarm.service 2> /dev/null
        systemd-run --quiet --collect --unit=secrets-test-alarm --property=RuntimeMaxSec={{ __test_alarm_lasts | quote }} sleep infinity
      changed_when: true

    - name: Print which notifications to expect
      egi.secrets.show:
        msg: >-
          {{ inventory_hostname }} reports a test alarm for {{ __test_alarm_lasts }}.
          {{ 'Its heartbeat stops, so you must get an alarm after the grace time.' if 'heartbeat' in __test_alarm_ways.stdout else '' }}
          {{ 'The alert SecretsTestAlarm must arrive within three minutes.' if 'node-check' in __test_alarm_ways.stdout else '' }}
          If nothing arrives, see docs/monitoring.md#send-a-test-alarm.
        last: true
      when: not ansible_check_mode
