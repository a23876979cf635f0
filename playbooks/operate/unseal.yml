# Unseals sealed nodes, for example after a reboot or during the first key ceremony.
# Runbook: docs/runbooks/unseal.md
#
# What it does    It submits the unseal key shares that you can decrypt, and says how many each node still needs and who holds them.
#                 It first restarts a server that has sealed itself.
#                 Once a node is active, it starts the new servers that an installation or a restore has left stopped.
#                 When all nodes are unsealed, it verifies that every member is a healthy voter.
# Requirements    You need your PGP key (GNUPGHOME, agent or smart card), SSH access to the nodes, and HTTPS access to their API.
# Options         -e bundle_id=<id> selects a key set. Use it only if a runbook or a message of this playbook names that id.
#                 --check sends no share.
# Safety checks   The run fails if the cluster was never initialised, or if an unseal bundle is of another cluster and no restore
#                 explains that. A node is not unsealed if it is a member with an empty disk, recover_quorum has declared it lost, its
#                 clock is more than an hour ahead of all others, it cannot use its data, or it has the data of an abandoned restore.
#                 No share is sent while a node with such data is unsealed and no node is active. Unless you select a key set, no
#                 node's bundle is replaced by other keys before a server has accepted them.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again. A share that you submit twice counts only once.
---
- name: Unseal the nodes
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { bundle_id: str }
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Read the state of the nodes
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: read-state

    - name: Check that no node has data from before a quorum recovery
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: refuse-old-members

    - name: Check that no member has an empty disk
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: refuse-empty-disk

    - name: Submit shares to sealed nodes
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: unseal
      vars:
        __vault_cluster_bundle_id: "{{ bundle_id | default('') }}"

    - name: End the run
      egi.secrets.end_run:
        then: When a node is back, run this playbook again to unseal it.
      run_once: true
