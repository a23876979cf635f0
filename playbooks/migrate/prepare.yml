# Prepares the new hosts for the rehearsal or the cutover of a migration.
# Guide: docs/migration.md
#
# What it does    It installs the servers, closes them to users, and starts the program in which the key holders enter the old unseal
#                 keys. It does not change the old service.
# Requirements    Set migration_operator_addresses. You need a token of the old service in OLD_VAULT_TOKEN.
# Options         -e snapshot=<file> uses a snapshot on this controller, so that you need no token.
# Safety checks   The run fails if the old service cannot be migrated, or if a new host has Raft data other than the copy from an
#                 earlier migration run.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again. The key holders must then enter the old unseal keys again.
---
- name: Prepare the new hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    migration_given_snapshot: "{{ snapshot | expanduser | realpath if snapshot is defined else '' }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { snapshot: str }
      run_once: true

    - name: Check that the snapshot exists
      ansible.builtin.assert:
        that: not migration_given_snapshot or migration_given_snapshot is file
        fail_msg: "{{ migration_given_snapshot }} is not a file on this controller. Nothing was changed."
        quiet: true
      run_once: true

    - name: Check that the nodes use certificate files
      ansible.builtin.assert:
        that: vault_server_tls_source | default('files') != 'acme' and not node_certificate_http | default(false) | egi.secrets.boolean
        fail_msg: >-
          The nodes are set to use ACME, but the generic names point at the old service, so the CA cannot validate them here. Migrate with
          certificate files, and change to ACME afterwards (docs/acme.md). Nothing was changed.
        quiet: true

    - name: Require the operators' IP addresses
      ansible.builtin.import_role:
        name: migration
        tasks_from: require-addresses

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Require SSH to every new host
      egi.secrets.validate:
        what: [hosts.reachable]
        note: The migration needs every new host.
      run_once: true

    - name: Check that --limit excludes no new host
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: require-all-members
      when: ansible_limit is defined

    - name: Read the state of the migration
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-state

    - name: Check that the new hosts have no data of a service
      ansible.builtin.import_role:
        name: migration
        tasks_from: refuse-data

    - name: Check that each connection reaches its own new host
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: check-host

    - name: Check the old service, and take a snapshot to test the keys with
      when: not migration_given_snapshot
      block:
        - name: Check the groups of old and new hosts
          ansible.builtin.import_role:
            name: migration
            tasks_from: require-old-hosts

        - name: List what the inventory declares
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: declare-objects

        - name: Check that the old service can be migrated
          ansible.builtin.import_role:
            name: migration
            tasks_from: check-old-service

        - name: Take a snapshot of the old service
          egi.secrets.snapshot_old_service:
            members: "{{ __migration_old_up }}"
            ca_file: "{{ migration_old_ca_file }}"
            snapshot: "{{ migration_snapshot_file }}"
          run_once: true
          when: not ansible_check_mode

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Delete the data that an earlier run copied
      ansible.builtin.import_role:
        name: migration
        tasks_from: wipe

    - name: Install the servers
      ansible.builtin.include_role:
        name: vault_server

    - name: Record that the hosts are reserved for the migration
      ansible.builtin.import_role:
        name: migration
        tasks_from: write-state
      vars:
        migration_next: {state: copy}

    - name: Write the firewall rules
      ansible.builtin.import_role:
        name: migration
        tasks_from: install-fence

    - name: Block user access to the new hosts
      ansible.builtin.import_role:
        name: migration
        tasks_from: fence
      vars: {migration_side: new, migration_closed: true}

    - name: Discard unseal keys that were submitted earlier
      ansible.builtin.import_role:
        name: migration
        tasks_from: forget-keys

    - name: Wait for the old unseal keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: wait-for-keys

    - name: Remove the snapshot from this controller
      ansible.builtin.import_role:
        name: migration
        tasks_from: remove-snapshot

    - name: End the run
      egi.secrets.end_run:
      run_once: true
