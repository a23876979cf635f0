# Validates the whole inventory, its files and its hosts, and changes nothing. This is the first step of egi.secrets.site.
# Guide: docs/runbooks/stand-up.md
#
# The later steps do not repeat these checks, so each check must run here on all hosts of its role. An error on one host stops the run
# for all hosts (max_fail_percentage), but an unreachable host does not.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A first installation is refused.
---
- name: Check the controller
  hosts: localhost
  strategy: linear
  connection: local
  gather_facts: false
  tasks:
    - name: Check the controller's packages
      egi.secrets.requirements:

# This play includes all groups of site.yml, so that it also runs with --limit.
- name: Check the input, and find the hosts that are down
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { new_backup: bool, generate_keys: bool }
      run_once: true

    - name: Check that the checkout is up to date
      egi.secrets.applied_inventory:
        state: checked
      run_once: true
      register: vault_config_applied_inventory

    # The checks below need no connection to the hosts of teams.
    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability
      when: >-
        __site_deploys | default(false) or group_names | intersect(['vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring']) != []

    # The role reachability reuses this result. After a problem, that role repeats the check, and explains what the host lacks.
    - name: Read the platform, and look for an earlier installation
      egi.secrets.platform:
        installation: true
      become: true
      register: __reachability_platform
      any_errors_fatal: true  # if sudo fails
      failed_when: false  # the role reachability repeats a failed check, and then stops the run
      when: group_names | intersect(['vault', 'dns', 'dyndns']) != []

    - name: Check that the hosts allow this deployment, and look for private keys in the commit
      egi.secrets.validate:
        what: [hosts.commands, hosts.first_installation, hosts.upgrade, committed_keys.encrypted]
      run_once: true
      register:
        __later_committed_keys: _task.result.problems | default([])

- name: Check the nodes and the settings of the service
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check that the hosts are not reserved for an unfinished migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

    - name: Check the nodes, their TLS files and the release
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: preflight

    - name: Check the auth methods, policies and VOs
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: preflight
      vars:
        __vault_config_strict: "{{ not __site_deploys | default(false) }}"  # site.yml decides when it compares with the server

    - name: Check the operators and their PGP keys
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: preflight

    - name: Check the settings of auto-unseal
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: preflight
      when: auto_unseal_enabled | default(false) | egi.secrets.boolean

    - name: Check the generic names and their failover
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: preflight

    # deploy/vault.yml repeats this under the lock, but by then an old inventory would have changed the DNS servers.
    - name: Compare the members with the inventory
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: check-members
      vars:
        __vault_server_with_checksum: "{{ 'vault_server_source' not in hostvars[inventory_hostname] }}"
      when: __site_deploys | default(false)

    - name: Check that the servers run the build of the default source
      egi.secrets.validate:
        what: [server.build]
      any_errors_fatal: true
      when: __site_deploys | default(false) and 'vault_server_source' not in hostvars[inventory_hostname]

- name: Check the hosts that publish metrics
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the settings of the metrics
      ansible.builtin.import_role:
        name: monitoring
        tasks_from: preflight
        rolespec_validate: false  # it declares no option

- name: Check the settings of the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the hosts that store backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: preflight

- name: Check the DNS servers
  hosts: "{{ lookup('egi.secrets.hosts', 'dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the hosts and their settings
      ansible.builtin.import_role:
        name: dns_server
        tasks_from: preflight

- name: Check the DynDNS server
  hosts: "{{ lookup('egi.secrets.hosts', 'dyndns') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the hosts and their settings
      ansible.builtin.import_role:
        name: dyndns_server
        tasks_from: preflight

- name: Check the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the host and its settings
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: preflight

- name: Check the monitoring host
  hosts: "{{ lookup('egi.secrets.hosts', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  become: true
  max_fail_percentage: 0
  tasks:
    - name: Check the hosts and their settings
      ansible.builtin.import_role:
        name: monitoring_server
        tasks_from: preflight

- name: Check the hosts of teams
  hosts: "{{ lookup('egi.secrets.hosts', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  max_fail_percentage: 0
  tasks:
    - name: Check the settings of the team hosts
      ansible.builtin.import_role:
        name: team_host
        tasks_from: preflight

- name: End the checks
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: The checks have passed, and nothing was changed. To deploy the service, run egi.secrets.site.
        then: Run this playbook again to check a host when it is back.
      run_once: true
      when: not __site_deploys | default(false)  # site.yml does this once, at its end
