# Drains a site before maintenance.
# Runbook: docs/runbooks/drain-site.md
#
# What it does    It holds the site, so that no generic name is moved there, and waits until the names have moved away and their TTL has
#                 passed. If the site's node is active, the node steps down, after any snapshot download. The playbook then reports that you
#                 can stop the site.
# Requirements    You need an operator's login (docs/playbooks.md), and a DynDNS service. Your controller must reach port 8200 of the nodes,
#                 and port 53 of the DNS servers. Without SSH and sudo, the run takes up to 30 seconds longer.
# Options         -e site=<site> selects the site (required).
#                 -e for=2h (or 30m, 1d …) limits the hold. Otherwise the site is held until you release it.
#                 -e why='…' gives a reason for other operators.
#                 -e by=<name> gives your name (default: your user name).
#                 -e start=<time> only books a downtime, for which the checkers drain the site.
#                 Give the time with Z or an offset such as +01:00, or add -e time_zone=Europe/Rome.
#                 -e end=<time> ends a booking at that time. A duration counts elapsed hours, also if the clocks change.
# Safety checks   The run fails if a generic name would have no working site, or the cluster would lose its quorum. It also fails if another
#                 operator holds the site, or the hold would overlap a booked downtime of another site. The site of the active node is
#                 refused while a standby cannot take over. A DNS server that does not respond causes a warning, unless none responds.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again. This never shortens the hold.
---
- name: Drain a site
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    endpoint_failover_site: "{{ site | default('') }}"
    endpoint_failover_duration: "{{ lookup('ansible.builtin.vars', 'for', default='') }}"
    endpoint_failover_why: "{{ why | default('maintenance') }}"
    endpoint_failover_by: "{{ by | default(lookup('ansible.builtin.env', 'USER')) }}"
    endpoint_failover_start: "{{ start | default('') }}"
    endpoint_failover_end: "{{ end | default('') }}"
    endpoint_failover_time_zone: "{{ time_zone | default('') }}"
    __endpoint_failover_books: "{{ start is defined or end is defined }}"  # an empty start must not drain the site at once
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { site: str, for: duration, why: str, by: str, start: time, end: time, time_zone: str }
      run_once: true

    - name: Require a DynDNS service
      egi.secrets.validate:
        what: [generic_names.movable]
        note: Nothing was changed.
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Book the downtime
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: book
      when: __endpoint_failover_books

    - name: Drain the site now
      when: not __endpoint_failover_books
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Put the site into maintenance, and move the generic names and the leadership to other sites
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: drain

        - name: Report that the site can be stopped
          egi.secrets.show:
            msg: "{{ site ~ ' can be drained. Nothing was changed.' if ansible_check_mode else drained }}"
            last: true
          vars:
            ends: "{{ endpoint_failover_hold.hold.until }}"
            drained: >-
              {{ site }} is drained and can be stopped. No generic name points to it, and {{ endpoint_failover_step_down.leader }} is the
              active node. The site is held until {{ '%Y-%m-%d %H:%M:%S UTC' | strftime(ends, utc=true) if ends else 'it is released' }}.
              After the maintenance run egi.secrets.operate.restore_site -e site={{ site }}.
          run_once: true

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        then: Its failover checker reads the change when the node is back.
      run_once: true
