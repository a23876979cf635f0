# Replaces the key shares, so that they match the inventory. Runbook: docs/runbooks/rekey.md
#
# What it does   if share-holders, PGP keys or the threshold differ from the unseal bundle: the server makes new shares, each
#                encrypted to its operator. Submits the shares that you can decrypt, first old ones, then new ones to verify them;
#                says how many are missing, and who has them. Writes the unseal bundle to every node after each step
#                First takes a verified backup, if the nodes take backups, and makes a node active that was started with its data
#                With auto_unseal_enabled, the nodes get shares too. This turns auto-unseal on or off: docs/auto-unseal.md
# What it needs  your PGP key (GNUPGHOME, agent, smart card); an operator's access token in OIDC_ACCESS_TOKEN, or a VAULT_TOKEN;
#                SSH to every node; as many operators as the threshold, first with old shares, then with new ones. To make new shares
#                for the same operators, add -e vault_cluster_rekey_anew=true
# What it refuses  a PGP key that cannot encrypt or expires soon; a host without SSH; another rekey while a node may still need the
#                shares from before the last one; a cluster in which no such node becomes active, until you restart the one that it
#                names; a failed backup, unless you add -e vault_cluster_rekey_backup=false.
#                It cancels and reports a rekey that no playbook started
# When it stops halfway  run it again. The old shares are valid until the new ones are verified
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
      run_once: true

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Require SSH to every host
          ansible.builtin.assert:
            that: ansible_play_hosts | length == groups['vault'] | length
            fail_msg: >-
              A rekey needs SSH to every host of group `vault`, because every host must get the new keys. Its server may be down. Run this
              without --limit. If a host is lost for good, run egi.secrets.operate.replace_site first.
            quiet: true
          run_once: true

        - name: Copy the newest unseal bundle to the controller and all nodes
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: compare-bundles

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

        - name: Submit old shares, so that the server makes new ones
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
