# Rehearses the migration on the new hosts, while the old service keeps running unchanged.
# Guide: docs/migration.md
#
# What it does    It restores a snapshot, replaces the unseal keys, and verifies that all secrets were copied. On this copy, it applies
#                 the inventory's configuration and closes the old access. It then deletes the copy, and erases the old unseal keys from
#                 memory. The copy is closed to users, and cannot connect to other systems. It compares the ciphertext of KV mounts and
#                 lockers with the snapshot, and reads all secrets of KV version 1. It uses the copy's root token, so it does not test
#                 Check-in or an operator's login. It installs no backups, failover or monitoring. Without vault_config_issuer, it neither
#                 applies the configuration nor closes the old access.
# Requirements    Run egi.secrets.migrate.prepare, and have the key holders enter the old unseal keys. You need your PGP key, and a
#                 token of the old service in OLD_VAULT_TOKEN. The other operators must run egi.secrets.migrate.submit_shares.
# Safety checks   The run fails if the new hosts already serve users.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again. Until then, the copy stays closed to users.
---
- name: Rehearse the migration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Check the groups of old and new hosts
      ansible.builtin.import_role:
        name: migration
        tasks_from: require-old-hosts

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Require SSH to every new host
      egi.secrets.validate:
        what: [hosts.reachable]
        note: The migration needs every new host.
      run_once: true

    - name: Read the state of the migration
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-state

    - name: Check the inventory, the old service and the keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: preflight

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Record that the rehearsal has begun
      ansible.builtin.import_role:
        name: migration
        tasks_from: write-state
      vars:
        migration_next: {rehearsal_passed: false}

    - name: Copy the old service, and test the copy
      block:
        - name: Wipe the new hosts, and start the first one
          ansible.builtin.import_role:
            name: migration
            tasks_from: reset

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

        - name: Compare every secret with the snapshot, and wait until all nodes vote
          egi.secrets.prove_copy:
            bundle: "{{ migration_converted.bundle }}"
            snapshot: "{{ migration_snapshot_file }}"
            read_all: true
          run_once: true
          register: migration_proof

        - name: Print the result of the verification
          egi.secrets.show:
            msg: ["{{ migration_proof.message }}", "{{ migration_converted.message }}"]
          run_once: true

        - name: Rehearse the steps after the cutover
          when: vault_config_issuer | default('') | length > 0  # without an issuer, site.yml configures nothing
          block:
            - name: Apply the inventory to the copy
              ansible.builtin.import_role:
                name: vault_config
                tasks_from: rehearse
              vars:
                __vault_config_copy_bundle: "{{ migration_converted.bundle }}"

            - name: Disable legacy access on the copy
              egi.secrets.close_old_access:
                copy_bundle: "{{ migration_converted.bundle }}"
              run_once: true
              register: migration_closing

            - name: Report which legacy access was disabled on the copy
              egi.secrets.show:
                msg: "{{ migration_closing.message }}"
              run_once: true

      always:
        - name: Delete the copied data from the new hosts
          ansible.builtin.import_role:
            name: migration
            tasks_from: wipe

        - name: Remove the snapshot from this controller
          ansible.builtin.import_role:
            name: migration
            tasks_from: remove-snapshot

    - name: Record that the rehearsal has passed
      ansible.builtin.import_role:
        name: migration
        tasks_from: write-state
      vars:
        migration_next: {rehearsal_passed: true}

    - name: Discard the old unseal keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: forget-keys

    - name: End the run
      egi.secrets.end_run:
        result:
          - The rehearsal has passed. The copy was deleted, and the old unseal keys were discarded.
          - Before the next rehearsal or the cutover, run egi.secrets.migrate.prepare again.
      run_once: true
