# Revokes the first root token.
# Runbook: docs/runbooks/generate-root.md#revoke-the-first-token
#
# What it does    It decrypts the first root token in memory, revokes it, verifies that the server rejects it, and records the
#                 revocation in every copy of the unseal bundle.
# Requirements    You need the PGP key of the operator in vault_cluster_root_token_operator. A node must be active.
# Safety checks   The run fails if your keyrings cannot decrypt the token.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: Revoke the first root token
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # must work without a login
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Revoke the first root token, and record this in each unseal bundle
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: revoke-root

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
      run_once: true
