# Shows the state of the service and its problems.
# Runbook: docs/runbooks/show-status.md
#
# What it does    It reads the state of each node through its Unix socket, the reports of the failover checkers, the backups, and the
#                 nodes' clocks. It also checks the systemd units and timers on all hosts. It changes nothing. An unreachable host is
#                 reported, and does not abort the run.
# Requirements    You need SSH access to the nodes, but no token and no PGP key. With an operator's login (docs/playbooks.md), the
#                 playbook also compares the configuration with the inventory, as show_drift does, and says who is changing the
#                 service. With more than 500 entities, only show_drift finds policies that are attached to a single user. An expired
#                 OIDC_ACCESS_TOKEN is a problem, and a failed login through oidc-agent is a warning.
# Options         -e output=json writes the status to a file for scripts, and prints its path. The only other value is screen.
#                 -e output_file=<path> selects that file. The default is status.json in the directory of the unseal bundle.
#                 -e ansible_ssh_timeout=20 is for a slow network. The default is 3 s, and 15 s more if the host's API responds.
# Host down       Reports in its result what is missing because of that host.
# Exit code       The exit code is 0 if no action is needed, and 2 otherwise.
---
# Add tasks sparingly, because even a skipped task takes time. bench/status.py measures the run time.
- name: Read all hosts at the same time
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  become: "{{ group_names | intersect(['vault', 'backup', 'dns', 'dyndns', 'user_dns', 'team_hosts']) | length > 0 }}"
  vars: &options
    output: screen
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { output: [screen, json], output_file: str }
      run_once: true

    - name: Read the servers, units, checkers, backups, updates, clocks, alerts and the lock
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: read-report

- name: Show the status
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  vars: *options
  tasks:
    - name: Compare the configuration, if there is a login and an active node
      when: vault_cluster_can_ask
      block:
        - name: Warn if the checkout is not up to date
          egi.secrets.applied_inventory:
            state: read
          run_once: true
          register: vault_config_applied_inventory

        - name: Compare the configuration with the inventory
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: compare
            rolespec_validate: false
          vars:
            __vault_config_most_entities: 500  # each entity needs one request; show_drift has no limit
      rescue:
        # Only the host that ran the failed task has its result.
        - name: Save the comparison error for the status
          ansible.builtin.set_fact:
            vault_cluster_compare_error: "{{ ansible_failed_result.msg | default('no reason given') }}"
          when: ansible_failed_result is defined

    - name: Read which legacy access is still enabled after a migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: read-old-access
      when: migration_until | default('') | string | length > 0

    - name: Print the status, or write it to a file
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: show-status
