# Revokes the root token that generate_root created, or cancels an unfinished attempt to generate one.
# Runbook: docs/runbooks/generate-root.md#revoke-a-generated-token
#
# What it does    It decrypts the token in memory, revokes it, and verifies that the server rejects it. It cancels any attempt in
#                 progress, whoever started it. It then removes the records on the nodes and the token file on the controller.
# Requirements    You need SSH access to the nodes. To revoke a token, run the playbook on the controller that has the token, with the PGP
#                 key of the operator who received it. Cancelling an attempt needs no key, unless your controller has a root-token.asc.
# Safety checks   The record of a token is not removed while the token is still valid.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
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

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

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

    - name: End the run
      egi.secrets.end_run:
        then: When a node is back, run this playbook again to remove its record of the token.
      run_once: true
