# Revokes the root token that generate-root.yml made, or cancels an attempt. Runbook: docs/runbooks/discard-root.md
#
# What it does   decrypts the token in memory, revokes it, and verifies that the server refuses it; cancels the attempt in progress, no
#                matter who started it; removes the records on the nodes and the file on the controller
# What it needs  the PGP key of the token's operator, on the controller that has the token; SSH to the nodes. No key to cancel an
#                attempt
# What it refuses  to remove the record of a token that is still valid
# When it stops halfway  run it again
---
- name: Revoke the root token
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Check the nodes, the unseal bundle and the active node
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: root-preflight

    - name: Revoke the root token
      egi.secrets.root_token:
        state: absent
        token_file: "{{ vault_cluster_root_token_file }}"
        records: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.root_records }}"
        ttl: "{{ vault_cluster_root_token_ttl }}"
      run_once: true
      register: vault_cluster_root_token

    - name: Cancel the attempt in progress, and remove the records and the encrypted token
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: discard-root
