# Releases a drained site after maintenance.
# Runbook: docs/runbooks/drain-site.md#release-a-site
#
# What it does    It waits up to 90 seconds until the other sites report that the site serves requests, checks that its node has caught up,
#                 and removes the hold, whoever placed it. It also ends a booked downtime that has started. It does not move any generic
#                 name back.
# Requirements    You need an operator's login (docs/playbooks.md). SSH is optional.
# Options         -e site=<site> selects the site (required).
# Safety checks   The run fails if the site does not serve requests, lags behind or is damaged. A site that is no longer in the inventory is
#                 released without these checks.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: End the maintenance of a drained site
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    endpoint_failover_site: "{{ site | default('') }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { site: str }
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    # The checkers report a damaged node only as sealed or stopped, so the run would wait for it in vain.
    - name: Check that the site's server can start and use its data
      when: site_name == endpoint_failover_site and reachability_contact.rc | default(1) == 0
      any_errors_fatal: true
      block:
        - name: Read the state of the site's node
          ansible.builtin.import_role:
            name: vault_server
            tasks_from: read-state

        - name: Check that the node is not damaged
          egi.secrets.validate:
            what: [server.no_damage]
            note: Nothing was changed.

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Wait until the site is available, and end its maintenance
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: restore

        - name: End the site's booked downtime, if one has started
          egi.secrets.site_booking:
            site: "{{ endpoint_failover_site }}"
            state: ended
          run_once: true
          register: __endpoint_failover_booked

        - name: Make the checkers read the booked downtimes immediately
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: nudge

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ site }} {{ 'would be' if ansible_check_mode else 'is' }} released. The generic names stay at their current sites while
          those are available. To move them, run egi.secrets.operate.move_endpoint.
          {{ __endpoint_failover_booked.messages | join(' ') }}
        then: Its failover checker reads the change when the node is back.
      run_once: true
