# Replaces the unseal key shares, so that they match the inventory.
# Runbook: docs/runbooks/rekey.md
#
# What it does    If the share-holders, their PGP keys or the threshold differ from the unseal bundle, the server generates new
#                 shares, each encrypted to its operator. The playbook first takes a verified backup, if the nodes take backups, and
#                 makes sure that the active node is one that already had its data when it started.
#                 It then submits the shares that you can decrypt: first the old ones, and then the new ones to verify them. It says
#                 how many are missing and who holds them, and writes the unseal bundle to every node after each step.
#                 When the new shares are valid, it takes another backup, and warns if that fails.
#                 With auto_unseal_enabled, the nodes get shares too, so a rekey turns auto-unseal on or off. See docs/auto-unseal.md.
# Requirements    You need your PGP key (GNUPGHOME, agent or smart card), SSH access to every node, and an operator's login
#                 (docs/playbooks.md). Enough operators to reach the threshold must run the playbook, first with old shares and
#                 then with new ones.
# Options         -e vault_cluster_rekey_anew=true generates new shares for the same operators.
#                 -e vault_cluster_rekey_backup=false does not require the first backup. Use it only if the rekey cannot wait.
#                 -e allow_retired_key=<fingerprint>[,<fingerprint>] gives shares to a key that an earlier rekey has retired.
#                 Each operator adds it. Use it only if the owner returns, and the key was not stolen.
#                 -e '{"vault_cluster_gnupg_homes": ["", "/media/infn/gnupg"]}' uses several keyrings.
# Safety checks   The run fails if a PGP key is retired, cannot encrypt or expires soon, a host is unreachable by SSH, or the first backup
#                 fails. It also fails while a node may still need the shares from before the previous rekey. If no suitable node
#                 becomes active, it names the node that you must restart. A rekey that was not started by a playbook is cancelled
#                 and reported.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again. The old shares stay valid until the new ones are verified.
---
- name: Replace the key shares
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { allow_retired_key: str }
      run_once: true

    - name: Check that the run includes all members
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: require-all-members

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Require SSH to every member
      egi.secrets.validate:
        what: [hosts.reachable]
        note: A rekey needs SSH to every host, because each must get the new keys. Its server may be stopped.
      run_once: true

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Copy the newest unseal bundle to the controller and all nodes
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: compare-bundles
            rolespec_validate: false
          vars: { __vault_cluster_in_rekey: true }

        - name: Find the nodes that may do a rekey
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rekey-nodes

        # The step `begin` checks this too, but only after auto-unseal is installed and a backup is taken.
        - name: Check that a node can do the rekey without a restart
          egi.secrets.rekey:
            anew: "{{ vault_cluster_rekey_anew | egi.secrets.boolean }}"
            step: check
            safe_nodes: "{{ __vault_cluster_safe_nodes }}"
          run_once: true

        # The rekey begins with a backup, which a stolen key must not decrypt.
        - name: Stop encrypting backups to former operators
          ansible.builtin.include_role:
            name: backup
            tasks_from: drop-recipients
          when: vault_config_applied_inventory.compared

        - name: Install auto-unseal, and read the keys of the nodes
          ansible.builtin.include_role:
            name: auto_unseal
            tasks_from: before-rekey
          when: auto_unseal_enabled | default(false) | egi.secrets.boolean

        - name: Start the rekey
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rekey-step
          vars: { vault_cluster_step: begin }

        - name: Submit old shares, so that the server generates new ones
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rekey-step
          vars: { vault_cluster_step: give }

        - name: Submit new shares to verify them
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rekey-step
          vars: { vault_cluster_step: verify }

        - name: Replace the old shares in the unseal bundle
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rekey-step
          vars: { vault_cluster_step: close }

        - name: Test the nodes' shares, or remove auto-unseal if it was turned off
          ansible.builtin.include_role:
            name: auto_unseal
            tasks_from: after-rekey

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

        # The new shares are valid even if a later check has failed.
        - name: Take a backup with the new shares
          ansible.builtin.include_role:
            name: backup
            tasks_from: after-rekey
          vars:
            __backup_keys_replaced: "{{ vault_cluster_init.retired | length > 0 }}"
          when: vault_cluster_init.finished | default(false) and not ansible_check_mode

    - name: End the run
      egi.secrets.end_run:
      run_once: true
