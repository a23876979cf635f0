# Restores the service from a backup to new hosts after all sites were lost (disaster recovery).
# Runbook: docs/runbooks/restore-cluster.md
#
# What it does    It decrypts the backup on this controller, and prints the date of its data. It restores the backup on one node,
#                 points the generic names at that node, installs the other nodes, and submits the shares that you held when the
#                 backup was taken. The other servers start when the first node is unsealed, so that nobody else can initialise them.
#                 It revokes all tokens, because tokens that were revoked after the backup would be valid again.
#                 Finally, it says which revocations you must repeat. The nodes archive their previous unseal bundle as
#                 unseal-bundle.json.<number>.<time>~. Data that an interrupted run has left goes to /var/lib/openbao.old.
# Requirements    You need your PGP key, and new hosts in the group vault.
# Options         -e backup=newest copies the newest verified backup of the hosts to this controller, and restores it.
#                 -e backup=<file> selects a backup or a plain snapshot on this controller instead. One of the two is required.
#                 -e accept_data_loss=true continues although a host has, or may have, a newer backup.
#                 -e bundle_id=<id> selects the key set of a snapshot, or confirms that of a backup if a message asks for it.
# Safety checks   The run fails if a host has Raft data or another server, if the backup is from a newer version than
#                 vault_version, or if --limit leaves out a member. It also fails if a host has a newer verified backup, or answers
#                 over SSH and may have a newer backup that cannot be read. A finished restore is not repeated, even with the same backup.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again with the same backup. If more shares are needed, the next operator runs
#                 egi.secrets.operate.unseal. To return to the old data, follow "Abandon a restore" in the runbook.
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
        options: { backup: str, bundle_id: str, accept_data_loss: bool }
      run_once: true

    - name: Check that a backup is given
      ansible.builtin.assert:
        that: backup is defined
        fail_msg: No backup is given. Add -e backup=newest, or -e backup=<file> for a file on this controller. Nothing was changed.
        quiet: true
      run_once: true

    - name: List the backups
      ansible.builtin.import_role:
        name: recovery
        tasks_from: list-backups

    - name: Fetch the newest backup
      ansible.builtin.import_role:
        name: recovery
        tasks_from: fetch-newest
      when: backup == 'newest'

# The phases are load, keys and finish. A run begins with the first one that is not done.
- name: Restore the cluster from a backup
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the hosts, and find the phase to begin with
      ansible.builtin.import_role:
        name: recovery
        tasks_from: restore-plan

    - name: End here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Restore the backup
      block:
        - name: Decrypt and check the backup
          ansible.builtin.import_role:
            name: recovery
            tasks_from: restore-open
          vars:
            __recovery_bundle_id: "{{ bundle_id | default('') }}"

        - name: Stop all servers (phase load)
          ansible.builtin.import_role:
            name: recovery
            tasks_from: restore-clear
          when: __recovery_plan.phase == 'load'

        # The other nodes must not join before the snapshot is restored.
        - name: Install the first node
          ansible.builtin.include_role:
            name: vault_server
          vars:
            __vault_server_restoring: true
            # With ACME, the CA must find the generic names here.
            node_certificate_take_names: true  # noqa: var-naming[no-role-prefix] - for the role that this one includes
          when: inventory_hostname == __recovery_first_node

        - name: Load the snapshot on the first node (phase load)
          ansible.builtin.import_role:
            name: recovery
            tasks_from: restore-load
          when: __recovery_plan.phase == 'load' and inventory_hostname == __recovery_first_node

        - name: Write the backup's keys to the first node (phase keys)
          ansible.builtin.import_role:
            name: recovery
            tasks_from: restore-keys
          when: __recovery_plan.phase != 'finish' and inventory_hostname == __recovery_first_node

        - name: Install the other nodes, and give them the keys
          ansible.builtin.import_role:
            name: recovery
            tasks_from: restore-others
      always:
        - name: Remove the decrypted backup from this controller
          ansible.builtin.file:
            path: "{{ __recovery_opened_dir }}"
            state: absent
          delegate_to: localhost
          run_once: true
          become: false

    # The operators' shares unseal this node first.
    - name: Point the generic names at the first node (phase finish)
      ansible.builtin.include_role:
        name: endpoint_failover
        tasks_from: point-at
      vars:
        endpoint_failover_node: "{{ __recovery_first_node }}"

    - name: Submit your shares, and let the other nodes join
      ansible.builtin.include_role:
        name: vault_cluster
      vars:
        __vault_cluster_in_restore: true
        __vault_cluster_bundle_id: "{{ '' if __recovery_plan.phase == 'finish' else __recovery_opened.bundle_id }}"

- name: Update the hosts that store backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Record that the Raft index was reset
      ansible.builtin.import_role:
        name: recovery
        tasks_from: update-backup-hosts

- name: End the restore
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: End the restore, and print the next steps
      ansible.builtin.import_role:
        name: recovery
        tasks_from: restore-end
      when: not ansible_check_mode
