# Validates the inventory.
# Runbook: docs/runbooks/pull-request.md
#
# What it does    It checks the names and values of variables, auth methods, policies, VOs, teams, the operators' PGP keys, generic
#                 names, storage quotas and muted warnings, and that no private key is committed unencrypted. To check secrets, TLS
#                 files, addresses and hosts too, run egi.secrets.deploy.check.
# Requirements    The playbook works offline. It needs no host, no DNS, no token and no ansible-vault password.
# Host down       Not affected, because it connects to no host.
---
- name: Validate the inventory
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true
      register: __checked_input

    - name: Validate the auth methods, policies and VOs
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: validate
      vars:
        __vault_config_strict: true

    - name: Validate the operators and their PGP keys
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: preflight
      vars:
        __vault_cluster_offline: true

    - name: Validate the generic names
      ansible.builtin.import_role:
        name: endpoint_failover
        tasks_from: check-names

    - name: Validate the members, and the candidate sites of the generic names
      egi.secrets.validate:
        what: [declarations.declared_members]
      run_once: true
      register: __checked_members

    - name: Validate the storage quotas and the limits
      ansible.builtin.import_role:
        name: storage_limits
        tasks_from: preflight

    - name: Validate the muted warnings
      egi.secrets.validate:
        what: [monitoring.mutes]
        note: See docs/monitoring.md.
      run_once: true

    - name: Look for unencrypted private keys in the commit
      egi.secrets.validate:
        what: [committed_keys.encrypted]
      run_once: true
      register:
        __later_committed_keys: _task.result.problems | default([])

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'The inventory is accepted, but read the warnings above.' if __checked_input.warned + __checked_members.warned
             else 'No mistake was found.' }} Secrets, TLS files, addresses and hosts were not checked.
      run_once: true
      check_mode: false  # a committed key also fails a run with --check
