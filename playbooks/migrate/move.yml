# Performs the cutover: migrates a running Vault to the new hosts, with its secrets, tokens and lockers.
# Guide: docs/migration.md
#
# What it does    It closes the old service to users with nftables, which it installs if necessary. It restores a final snapshot on the
#                 new hosts, without the old audit devices, rate limits and plugin catalog. It revokes the old root tokens, but not their
#                 children, replaces the unseal keys, and rotates the encryption key. It verifies the secrets as the rehearsal does, but
#                 reads only 20 of each mount, and checks that the old service has not changed. It then opens the new service, and points
#                 the generic names at it.
# Requirements    You need everything that egi.secrets.migrate.rehearse needs, and SSH access with sudo to the old hosts. Set
#                 migration_until, and put a new host secret for each generic name into endpoint_secrets.
# Options         -e accept_data_loss=true continues without a passed rehearsal, or with a secrets engine that the new servers lack.
# Safety checks   The run fails if the last rehearsal has not passed, if an old host cannot be closed to users, or if a script on an old
#                 host has a valid host secret. It searches only files of up to 1 MiB in migration_old_script_paths.
# Rollback        If the run fails before the new service is open, it opens the old service again.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Users may be locked out. Run the playbook again, or run egi.secrets.migrate.roll_back. The old keys need not be entered
#                 again, and submit_shares keeps waiting.
---
- name: Check the new hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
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

- name: Prepare the old hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'old_vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Require the operators' IP addresses
      ansible.builtin.import_role:
        name: migration
        tasks_from: require-addresses

    - name: Check that the old hosts can be reached
      ansible.builtin.import_role:
        name: migration
        tasks_from: check-old-reachable

    - name: Skip the old hosts that are down
      ansible.builtin.meta: end_host
      when: inventory_hostname in migration_old_hosts_down

    - name: Check that the host has the old server
      ansible.builtin.import_role:
        name: migration
        tasks_from: check-old-host

    - name: Check that no old script can point the generic names back
      ansible.builtin.import_role:
        name: migration
        tasks_from: check-old-scripts

    - name: Write the firewall rules, without loading them
      ansible.builtin.import_role:
        name: migration
        tasks_from: install-fence

- name: Migrate the service
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    migration_is_real: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { accept_data_loss: bool }
      run_once: true

    - name: Check the groups of old and new hosts
      ansible.builtin.import_role:
        name: migration
        tasks_from: require-old-hosts

    - name: Read the state of the migration
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-state

    - name: Require a passed rehearsal
      ansible.builtin.include_role:
        name: migration
        tasks_from: require-rehearsal
      when: migration_record.state == 'copy'

    - name: Check the inventory, the old service and the keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: preflight
      when: migration_record.state != 'serving'

    - name: Read where the generic names point
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-names

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Copy the service
      when: migration_record.state != 'serving'
      block:
        - name: Wipe the new hosts, and start the first one
          ansible.builtin.import_role:
            name: migration
            tasks_from: reset

        - name: Block user access to the old service (the downtime begins)
          ansible.builtin.import_role:
            name: migration
            tasks_from: close-old-service

        - name: Take a snapshot of the old service
          egi.secrets.snapshot_old_service:
            members: "{{ __migration_old_up }}"
            ca_file: "{{ migration_old_ca_file }}"
            snapshot: "{{ migration_snapshot_file }}"
          run_once: true

        - name: Restore the old service's snapshot on the first node
          ansible.builtin.import_role:
            name: migration
            tasks_from: restore

        - name: Replace the keys, and unseal the other nodes with the new shares
          ansible.builtin.import_role:
            name: migration
            tasks_from: replace-keys

        - name: Compare every secret with the snapshot, and wait until all nodes are voters
          egi.secrets.prove_copy:
            bundle: "{{ migration_converted.bundle }}"
            snapshot: "{{ migration_snapshot_file }}"
            rehearsed: "{{ migration_record.rehearsal_passed | default(false) }}"
          run_once: true
          register: migration_proof

        - name: Check that the old service has not changed since the snapshot
          egi.secrets.check_old_service:
            members: "{{ __migration_old_up }}"
            ca_file: "{{ migration_old_ca_file }}"
            unchanged_since: "{{ migration_snapshot_file }}"
          run_once: true

        - name: Print the result of the verification
          egi.secrets.show:
            msg: ["{{ migration_proof.message }}", "{{ migration_converted.message }}"]
          run_once: true

      rescue:
        - name: Restore user access to the old service
          ansible.builtin.import_role:
            name: migration
            tasks_from: fence
          vars: {migration_side: old, migration_closed: false}

        - name: Delete the copied data from the new hosts
          ansible.builtin.import_role:
            name: migration
            tasks_from: wipe

        - name: Report the failed cutover
          ansible.builtin.fail:
            msg: The cutover failed, and users can reach the old service again. Correct the error above, and run this playbook again.
          run_once: true

    - name: Record that the new hosts are in production, so that no playbook deletes their data
      ansible.builtin.import_role:
        name: migration
        tasks_from: write-state
      vars:
        migration_next:
          state: serving
          names: "{{ migration_record.names | default(migration_names.addresses) }}"
          moved: "{{ migration_record.moved | default(now().timestamp() | int) }}"

    - name: Allow user access to the new service
      ansible.builtin.import_role:
        name: migration
        tasks_from: fence
      vars: {migration_side: new, migration_closed: false}

    - name: Point the generic names at the new service (the downtime ends)
      ansible.builtin.import_role:
        name: migration
        tasks_from: point-names
      vars: {migration_side: new}

    - name: Save the unseal bundle, and discard the old unseal keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: finish

    - name: Print the next steps
      egi.secrets.show:
        last: true
        msg:
          - The service was migrated. It has no backups and no failover yet.
          - Next, unset VAULT_TOKEN, set OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN, and run egi.secrets.site.
      run_once: true
