# Restores the service from a backup to new hosts after all sites were lost (disaster recovery).
# Runbook: docs/runbooks/restore-cluster.md
#
# What it does    It decrypts the backup on this controller, and prints the date of its data. It restores the backup on one node,
#                 points the generic names at that node, installs the other nodes, and submits the shares that you held when the
#                 backup was taken. It revokes all tokens, because tokens that were revoked after the backup would be valid again.
#                 It warns if a host has a newer verified backup. Finally, it says which revocations you must repeat.
# Requirements    You need your PGP key, and new hosts in the group vault.
# Options         -e backup=<file> selects a backup or a plain snapshot on this controller (required).
# Safety checks   The run fails if a host has Raft data or another server, if the backup is from a newer version than
#                 vault_version, or if --limit leaves out a member.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again with the same backup. If more shares are needed, the next operator runs
#                 egi.secrets.operate.unseal.
---
- name: List the backups on the remaining hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    ansible_ssh_retries: 0  # a lost host must not delay the restore
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { backup: str, bundle_id: str }
      run_once: true

    - name: Check that a backup is given
      ansible.builtin.assert:
        that: backup is defined
        fail_msg: "No backup is given. Copy one to this controller, and add -e backup=<file>. Nothing was changed."
        quiet: true
      run_once: true

    - name: Read the state of the backups
      ansible.builtin.import_role:
        name: backup
        tasks_from: read-status

- name: Restore the cluster from a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    first_node: &first_node "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.first_candidate }}"
    # A module on the controller would resolve a relative path in the collection's directory.
    bundle_path: "{{ vault_cluster_bundle_file | expanduser | realpath }}"
    opened_directory: "{{ bundle_path | dirname }}/restore"
    profile: "{{ vault_product | egi.secrets.product_profile }}"
    # The marker file names the backup, and exists until the end of the playbook. The copied snapshot exists only until it is restored.
    mark: "{{ profile.paths.config_dir }}/restore-in-progress"
    copied_snapshot: "{{ profile.paths.config_dir }}/restore.snap"
    interrupted: "{{ hostvars[first_node].vault_server_state.restore }}"
    restored: "{{ not restore_plan.restore_data }}"
  tasks:
    - name: Require SSH to every member
      ansible.builtin.import_role:
        name: reachability
        tasks_from: require
      vars:
        __reachability_why: A restore must check that no member has data. To restore without a host, move it to the group spare.

    - name: Check that the run includes all members
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: require-all-members

    - name: Check the inventory, the hosts and the release
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: preflight

    - name: Read the state of the hosts
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state

    - name: Check that no host has Raft data, except from an interrupted restore of this backup
      egi.secrets.validate:
        what: restore
        settings: { backup: "{{ backup }}", first_node: "{{ first_node }}" }
      run_once: true
      register: restore_plan

    - name: Report the checks
      ansible.builtin.debug:
        msg: The hosts are ready for a restore. The backup was not opened, and nothing was changed.
      run_once: true
      when: ansible_check_mode

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Restore the backup
      block:
        - name: Decrypt the backup
          egi.secrets.open_backup:
            backup: "{{ backup }}"
            bundle_id: "{{ bundle_id | default('') }}"
            directory: "{{ opened_directory }}"
          run_once: true
          register: opened

        - name: Check that the inventory's release can read the data
          ansible.builtin.assert:
            that: vault_version is version(opened.version, '>=')
            fail_msg: >-
              The backup is of version {{ opened.version }}, and vault_version is {{ vault_version }}, which is older. Set vault_version to
              {{ opened.version }} or newer, and run this again. Nothing was changed.
            quiet: true
          run_once: true

        - name: Continue a restore whose marker names no backup, as in release 1.4.0
          when: restored and interrupted.backup == ''
          run_once: true
          vars:
            began: "{{ '%Y-%m-%d %H:%M:%S' | strftime(interrupted.began, utc=true) }}"
          block:
            - name: Check that the backup existed when that restore began
              ansible.builtin.assert:
                that: opened.taken <= began
                fail_msg: >-
                  {{ first_node }} has Raft data, which a restore would replace. It was restored from another backup on {{ began }} UTC.
                  To use this backup, stop the server on each node, and empty its data directory. Nothing was changed.
                quiet: true

            - name: Warn that the backup of that restore is not known
              ansible.builtin.debug:
                msg: >-
                  WARNING: this run finishes the restore of {{ began }} UTC, and keeps its data. If that restore used another backup, see
                  docs/runbooks/restore-cluster.md#if-a-newer-backup-exists.

        - name: Print the age of the data
          ansible.builtin.debug:
            msg: >-
              The backup was taken on {{ opened.taken }} UTC by {{ opened.sender }}. Changes after that are lost. All tokens and lockers are
              revoked, so users must log in again and create new lockers.
          run_once: true

        # Otherwise servers that site.yml has started would join before the snapshot is restored.
        - name: Stop all servers, and remove what an interrupted restore left
          ansible.builtin.include_role:
            name: vault_server
            tasks_from: retire
          vars:
            vault_server_wipe: "{{ interrupted is not none }}"
            __vault_server_keep_bundles: true  # they may have the only shares of a later rekey
          when: not restored

        - name: Remove the marker of an earlier restore
          ansible.builtin.file:
            path: "{{ mark }}"
            state: absent
          when: not restored

        - name: Remove the keys for auto-unseal, so that only operators unseal the restored data
          ansible.builtin.include_role:
            name: auto_unseal
            tasks_from: remove
          when: not restored

        # The other nodes must not join before the snapshot is restored.
        - name: Install the first node
          ansible.builtin.include_role:
            name: vault_server
          vars:
            # With ACME, the CA must find the generic names here.
            node_certificate_take_names: true  # noqa: var-naming[no-role-prefix] - for the role that this one includes
          when: inventory_hostname == first_node

        - name: Restore the snapshot on the first node
          when: inventory_hostname == first_node and not restored
          block:
            - name: Copy the snapshot to the node
              ansible.builtin.copy:
                src: "{{ opened.snapshot }}"
                dest: "{{ copied_snapshot }}"
                owner: root
                group: root
                mode: "0600"

            - name: Mark the restore as in progress
              ansible.builtin.copy:
                content: "{{ opened.sha256 }}"
                dest: "{{ mark }}"
                owner: root
                group: root
                mode: "0600"

            - name: Restore the snapshot
              egi.secrets.restore_snapshot:
                socket: "{{ profile.paths.socket }}"
                data_dir: "{{ vault_server_data_dir | default(profile.paths.data_dir) }}"
                snapshot: "{{ copied_snapshot }}"

            - name: Record that the server next starts with existing data, which a rekey requires
              ansible.builtin.include_role:
                name: vault_cluster
                tasks_from: record-starts

            - name: Restart the server with the restored data
              ansible.builtin.systemd_service:
                name: "{{ profile.unit }}"
                state: restarted

            - name: Remove the copy of the snapshot
              ansible.builtin.file:
                path: "{{ copied_snapshot }}"
                state: absent

        # From here on, these keys win against every controller's copy, because this node has the data.
        - name: Write the unseal bundle of the backup to the first node
          ansible.builtin.copy: &write_bundle
            src: "{{ opened_directory }}/unseal-bundle.json"
            dest: "{{ profile.paths.config_dir }}/unseal-bundle.json"
            owner: root
            group: root
            mode: "0600"
            backup: true  # the existing bundle may have the shares of a later rekey
          when: restore_plan.write_keys and inventory_hostname == first_node

        - name: Use the unseal bundle of the backup on this controller
          ansible.builtin.copy:
            src: "{{ opened_directory }}/unseal-bundle.json"
            dest: "{{ bundle_path }}"
            mode: "0600"
            backup: true
          delegate_to: localhost
          run_once: true
          become: false
          when: restore_plan.write_keys

        - name: Install the other nodes
          ansible.builtin.include_role:
            name: vault_server
          when: inventory_hostname != first_node

        - name: Write the unseal bundle of the backup to the other nodes
          ansible.builtin.copy: *write_bundle
          when: restore_plan.write_keys and inventory_hostname != first_node

        - name: Write the older unseal bundles to the nodes
          ansible.builtin.copy:
            src: "{{ item.value }}"
            dest: "{{ profile.paths.config_dir }}/{{ item.key }}"
            owner: root
            group: root
            mode: "0600"
          loop: "{{ opened.bundles | dict2items | rejectattr('key', 'eq', 'unseal-bundle.json') }}"
      always:
        - name: Remove the decrypted backup from this controller
          ansible.builtin.file:
            path: "{{ opened_directory }}"
            state: absent
          delegate_to: localhost
          run_once: true
          become: false

    # The operators' shares unseal this node first.
    - name: Point the generic names at the first node
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: point-at
      vars:
        endpoint_failover_node: "{{ first_node }}"

    - name: Unseal the cluster, and let the other nodes join
      ansible.builtin.include_role:
        name: vault_cluster
      vars:
        __vault_cluster_in_restore: true

- name: Update the hosts that store backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Record that the Raft index was reset
      ansible.builtin.import_role:
        name: backup
        tasks_from: record-restore

- name: End the restore
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  vars:
    first_node: *first_node
  tasks:
    - name: Remove the restore-in-progress marker
      ansible.builtin.file:
        path: "{{ (vault_product | egi.secrets.product_profile).paths.config_dir }}/{{ item }}"
        state: absent
      loop: [restore.snap, restore-in-progress]
      when: inventory_hostname == first_node

    - name: Print the next steps
      ansible.builtin.debug:
        msg: >-
          The data is restored.
          {{ 'The generic names point at ' ~ first_node ~ ', so users can work ' ~ available if pointed else
             'The generic names were NOT moved. Users cannot work until they point at ' ~ first_node ~ '. ' ~ why }}
          {{ 'All nodes are unsealed. Next,' if all_unsealed else
          'Next, the operators run egi.secrets.operate.unseal in turn, until it reports that all nodes are unsealed. Then' }}
          run egi.secrets.site with an access token. It takes the first backup, and installs the failover checkers.
          If it takes over a lock from before the restore, that lock came from the backup, and needs no action.
      vars:
        # The unseal task is skipped if all nodes were already unsealed.
        node_states: "{{ vault_cluster_unseal.nodes | default(vault_cluster_preflight.nodes) }}"
        all_unsealed: "{{ node_states | selectattr('sealed', 'false') | length == groups['vault'] | length }}"
        available: "{{ 'again.' if all_unsealed else 'as soon as it is unsealed.' }}"
        pointed: "{{ endpoint_failover_declared.settings | length > 0 and endpoint_failover_pointed.msg is undefined }}"
        why: "{{ endpoint_failover_pointed.msg | default(endpoint_failover_pointed.message) }}"
      run_once: true
      when: not ansible_check_mode

    - name: Report which revocations the restore has undone
      egi.secrets.show:
        msg:
          - >-
            WARNING: the service is back at {{ opened.taken }} UTC. As soon as one node is unsealed, first repeat all later blocks
            (egi.secrets.operate.block_user) and erasures (egi.secrets.operate.remove_user). Logins that you have removed from the
            inventory since then work until you run egi.secrets.operate.apply_config. Check the holds and booked downtimes too.
          - >-
            AppRoles whose credentials from that time are valid again: {{ opened.approles | join(', ') or 'none' }}.
            Credentials that were created later do not work. If you have replaced one since then, replace it again:
            docs/runbooks/restore-cluster.md#repeat-later-revocations
      run_once: true
      when: not ansible_check_mode
