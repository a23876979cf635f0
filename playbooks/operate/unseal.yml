# Unseals sealed nodes, for example after a reboot or during the first key ceremony. Runbook: docs/runbooks/unseal.md
#
# What it does   submits the shares that you can decrypt; says how many are missing for each node, and who has them. When all nodes
#                are unsealed, verifies that every member is a healthy voter
# What it needs  your PGP key (GNUPGHOME, agent, smart card), SSH to the nodes, HTTPS to their API
# What it refuses  a cluster that was never initialised; copies of the unseal bundle that differ; a member with an empty disk;
#                nodes that recover_quorum has declared lost; a node whose clock is more than an hour ahead of all others. A node
#                that cannot use its data gets no share
# When it stops halfway  run it again. A share does not count twice
---
- name: Unseal the nodes
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Read the state of the nodes
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: read-state

    - name: Refuse nodes that a recovery of the quorum has left behind
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: refuse-old-members

    - name: Refuse a member with an empty disk
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: refuse-empty-disk

    - name: Submit shares to sealed nodes
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: unseal
