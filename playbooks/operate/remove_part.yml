# Removes an optional part from hosts.
# Runbook: docs/runbooks/change-setting.md#remove-a-part
#
# What it does    It stops the services of the part, and deletes its programs and credentials. Data and keys are kept. Debian packages stay
#                 installed, but the node exporter, mtail, Prometheus and nginx are disabled with their part.
# Requirements    You need SSH and sudo on the hosts.
# Options         -e part=<heartbeat, monitoring, monitoring_server, team_host or user_dns> selects the part (required).
#                 -e host=<host or group> selects the hosts (required).
#                 -e wipe=true also deletes the data and keys.
# Safety checks   The run fails if the inventory still declares the part for one of these hosts.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: Check the options
  hosts: localhost
  strategy: linear
  gather_facts: false
  vars:
    part: ""
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: &options { part: [heartbeat, monitoring, monitoring_server, team_host, user_dns], host: str, wipe: bool }

    - name: Require a host of the inventory
      ansible.builtin.assert:
        that: host | default('') in groups['all'] or groups[host | default('')] | default([]) | length > 0
        fail_msg: The inventory has no host or group '{{ host | default('') }}'. Name one with -e host=. Nothing was changed.
        quiet: true

- name: Remove an optional component
  hosts: "{{ lookup('egi.secrets.hosts', host | default('')) }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    __host_program_wipe: "{{ wipe | default(false) | egi.secrets.boolean }}"
    __part_groups:
      heartbeat: "{{ ['vault'] if inventory_hostname in monitoring_heartbeat_urls | default({}) else [] }}"
      monitoring: "{{ ['vault', 'backup', 'user_dns'] if monitoring_clients | default(groups['monitoring'] | default([])) else [] }}"
      monitoring_server: [monitoring]
      team_host: [team_hosts]
      user_dns: [user_dns, dyndns]
  tasks:
    - name: Check the options, because --limit skips the first play
      egi.secrets.check_input:
        options: *options
      run_once: true
      when: ansible_limit is defined

    - name: Check that the inventory no longer declares the part
      ansible.builtin.assert:
        that: __part_groups[part | default('')] | intersect(group_names) | length == 0
        fail_msg: >-
          The inventory still declares {{ part }} for {{ inventory_hostname }}, so the next deployment would install it again. Change the
          inventory first (docs/runbooks/change-setting.md#remove-a-part). Nothing was changed.
        quiet: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability
      become: false  # so that an error of sudo ends the run for all hosts

    - name: Stop the services, and delete the files
      ansible.builtin.include_role:
        name: "{{ 'monitoring' if part == 'heartbeat' else part }}"
        tasks_from: "{{ 'remove-heartbeat' if part == 'heartbeat' else 'remove' }}"

    - name: End the run
      egi.secrets.end_run:
        result: "{{ '' if ansible_check_mode else removed }}"
        then: When a host is back, run this playbook again.
      vars:
        removed: >-
          {{ ansible_play_hosts | join(', ') }}: {{ part }} is removed{{ ', with its data and keys' if __host_program_wipe
          else '. Its data and keys stay; -e wipe=true deletes them' }}. Debian's packages stay.
      run_once: true
