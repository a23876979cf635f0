# Shows the state of the service and its problems. Runbook: docs/runbooks/show-status.md
#
# What it does   reads the state of each node through its Unix socket, the reports of the checkers, the backups, and the nodes' clocks.
#                Changes nothing
# What it needs  SSH to the nodes; no token and no key. With OIDC_ACCESS_TOKEN or VAULT_TOKEN it also compares the configuration with
#                the inventory, as show_drift does, and says who is changing the service
# What it refuses  an output other than screen or json. A host that cannot be reached is shown, and is no error
# Exit code      0 if nothing needs doing, otherwise 2
# For scripts    -e output=json writes the status to a file instead and prints its path: status.json beside the unseal bundle, or
#                -e output_file=<path>
---
- name: Read the backups on hosts that only store them
  hosts: backup:!vault
  gather_facts: false
  become: true
  tasks:
    - name: Read the state of the backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: read-status

- name: Read the alerts of the monitoring host
  hosts: monitoring
  gather_facts: false
  tasks:
    - name: Read the alerts
      ansible.builtin.import_role:
        name: monitoring_server
        tasks_from: read-alerts

- name: Show the status
  hosts: vault
  gather_facts: false
  become: true
  vars:
    output: screen
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { output: str, output_file: str }
      run_once: true

    - name: Validate the output format
      ansible.builtin.assert:
        that: output in ['screen', 'json']
        fail_msg: "output is '{{ output }}'. Set -e output=screen or -e output=json. Nothing was checked."
        quiet: true
      run_once: true

    - name: Read the state of the node
      block:
        - name: Read version, server, files and firewall
          ansible.builtin.import_role:
            name: vault_server
            tasks_from: read-state-with-firewall
          ignore_unreachable: true

        - name: Read its copy of the unseal bundle
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: read-member-state
          ignore_unreachable: true
      rescue:
        - name: Keep the error for the status
          ansible.builtin.set_fact:
            vault_cluster_read_error: "{{ ansible_failed_result.msg | default('no reason given') }}"

    - name: Read the report of the checker
      block:
        - name: Read where the names are, and which sites are held
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: read-status
          ignore_unreachable: true
      rescue:
        - name: Continue, because the status names checkers without a report
          ansible.builtin.meta: noop

    - name: Read the state of the backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: read-status

    - name: Look for updates of the hosts
      block:
        - name: Look for updates of Debian packages
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: read-updates
          ignore_unreachable: true
      rescue:
        - name: Continue without them
          ansible.builtin.meta: noop

    - name: Compare the configuration, if there is a login and an active node
      when: vault_cluster_can_ask
      block:
        - name: Compare the configuration with the inventory
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: compare
      rescue:
        # Only the host that ran the failed task has its result.
        - name: Keep the error of the comparison for the status
          ansible.builtin.set_fact:
            vault_cluster_compare_error: "{{ ansible_failed_result.msg | default('no reason given') }}"
          when: ansible_failed_result is defined

    - name: Read what is left of an old Vault's logins
      ansible.builtin.include_role:
        name: migration
        tasks_from: read-old-access
      when: migration_until | default('') | string | length > 0

    - name: Read the clocks and the lock, and combine all results
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: status

    - name: Write the status to a file, for scripts
      ansible.builtin.copy:
        content: "{{ vault_cluster_status.json }}"
        dest: "{{ vault_cluster_status_file }}"
        mode: "0600"
      delegate_to: localhost
      run_once: true
      become: false
      check_mode: false
      changed_when: false  # this file is not part of the service
      diff: false
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      when: output == 'json'

    - name: Print the status
      egi.secrets.show:
        msg: "{{ 'See ' ~ vault_cluster_status_file ~ '.' if output == 'json' else vault_cluster_status.screen }}"
      run_once: true

    - name: Fail if something needs doing
      ansible.builtin.fail:
        msg: "{{ vault_cluster_status.todo | join('\n') }}"
      run_once: true
      when: vault_cluster_status.todo | length > 0
