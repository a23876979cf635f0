# Moves the generic names to a site.
# Runbook: docs/runbooks/drain-site.md#move-the-names
#
# What it does    It makes a failover checker move each name that has the site among its candidates, with the same checks as in an
#                 automatic failover. It waits until every DNS server has the new address, and then sends a test request to each name.
# Requirements    You need SSH access to the nodes, and a DynDNS service. You need no token and no PGP key.
# Options         -e to=<site> selects the target site (required).
#                 -e name=<name> moves only this name.
# Safety checks   The run fails if the site is not a candidate, does not serve requests, or is held. A move is cancelled after 45 seconds.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: Move the generic names
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    endpoint_failover_to: "{{ to | default('') }}"
    endpoint_failover_only: "{{ [name] if name is defined else [] }}"
    vault_cluster_lock_required: false  # names must also move without a login or an active node
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { to: str, name: str }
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

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Point the generic names to the selected site
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: move

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        then: Its failover checker reads the change when the node is back.
      run_once: true
