# Moves the generic names to a site. Runbook: docs/runbooks/move-endpoint.md
#
# What it does   asks a checker to move each name that has the site among its candidates, with the same checks as an automatic
#                failover; waits until every DNS server has the new address; sends a request to each name
# What it needs  -e to=<site>, and -e name=<name> to move only one name; SSH to the nodes; no token and no key
# What it refuses  a site that is not a candidate, does not serve, or is held
#                  to run without a DynDNS service
# When it stops halfway  run it again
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
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: require-dyndns

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: find-hosts

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Read the checkers' reports
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: read-status

        - name: Move the names
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: move

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
