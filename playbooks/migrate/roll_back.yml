# Rolls a migration back, so that users connect to the old service again.
# Guide: docs/migration.md
#
# What it does    It closes the new service, opens the old one, and points the generic names back at it. It then stops the new servers,
#                 and moves their data and unseal bundle aside. If the data directory is a mount point, the filesystem above it needs
#                 space for a copy.
# Requirements    The old servers must still be running. Use the controller that ran the cutover. You need your PGP key or, if
#                 egi.secrets.site has run since the cutover, an operator's login (docs/playbooks.md).
# Safety checks   The run fails if users have written to the new service. To accept the loss of these writes, add -e lose_writes=true.
# Host down       Refuses to run, and changes nothing, unless the host is in migration_new_hosts_down or migration_old_hosts_down.
# If interrupted  Run the playbook again.
---
- name: Roll back the migration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    migration_lose_writes: "{{ lose_writes | default(false) | egi.secrets.boolean }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { lose_writes: bool }
      run_once: true

    - name: Check the groups of old and new hosts
      ansible.builtin.import_role:
        name: migration
        tasks_from: require-old-hosts

    - name: Continue without the new hosts that are named as down
      ansible.builtin.import_role:
        name: migration
        tasks_from: skip-new-hosts-down

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
      when: __migration_new_skipped | length == 0

    - name: Require SSH to every new host
      egi.secrets.validate:
        what: [hosts.reachable]
        note: >-
          A new host that misses the rollback keeps its server and its failover checker. To roll back without it, make sure that it stays
          off, and add it to migration_new_hosts_down.
      run_once: true
      when: __migration_new_skipped | length == 0

    - name: Read the state of the migration
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-state

    - name: Check that there is a migration to roll back
      ansible.builtin.assert:
        that: migration_record.state != 'none'
        fail_msg: No migration to these hosts has begun, or it was already rolled back. Nothing was changed.
        quiet: true
      run_once: true

    - name: Check that each connection reaches its own new host
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: check-host

    - name: Check that the old hosts can be reached
      ansible.builtin.import_role:
        name: migration
        tasks_from: check-old-reachable

    - name: Read where the generic names point
      ansible.builtin.import_role:
        name: migration
        tasks_from: read-names
      when: migration_record.state != 'copy'

    - name: Check that the old service has an active node
      egi.secrets.check_old_service:
        members: "{{ __migration_old_up }}"
        ca_file: "{{ migration_old_ca_file }}"
      run_once: true
      when: migration_record.state == 'serving'

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Block user access to the new service, unless users have written to it
      ansible.builtin.include_role:
        name: migration
        tasks_from: close-new-service
      when: migration_record.state == 'serving'

    - name: Remove the failover checkers, so that they do not move the generic names
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: retire

    - name: Allow user access to the old service
      ansible.builtin.import_role:
        name: migration
        tasks_from: fence
      vars: {migration_side: old, migration_closed: false}

    - name: Point the generic names back
      ansible.builtin.import_role:
        name: migration
        tasks_from: point-names
      vars: {migration_side: old}
      when: migration_record.state == 'returning'

    - name: Discard the old unseal keys
      ansible.builtin.import_role:
        name: migration
        tasks_from: forget-keys

    - name: Delete the data that an interrupted migration copied
      ansible.builtin.import_role:
        name: migration
        tasks_from: wipe
      when: migration_record.state == 'copy' and __migration_has_state

    - name: Stop the new service
      ansible.builtin.include_role:
        name: migration
        tasks_from: retire-new-service
      when: migration_record.state == 'returning'

    - name: Print the next steps
      egi.secrets.show:
        last: true
        msg:
          - Users can reach the old service again. Give its cron script the new host secrets, so that DNS failover works again.
          - Other operators must move their unseal bundle aside, if they have one. To migrate again, run egi.secrets.migrate.prepare.
      run_once: true

    - name: Report the skipped hosts
      egi.secrets.show:
        last: true
        msg:
          - "NOT RETIRED: {{ __migration_new_skipped | join(', ') }}. Keep such a host off, because it still has its data and its jobs."
          - To retire it, start it, and run this playbook again immediately. Do not unseal it. Do this before you migrate again.
          - If it is lost, see docs/migration.md#if-a-new-host-is-down.
      run_once: true
      when: __migration_new_skipped | length > 0
