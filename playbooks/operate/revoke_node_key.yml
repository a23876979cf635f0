# Revokes the auto-unseal key of a node, so that the copy on a stolen disk is useless.
# Runbook: docs/runbooks/stolen-disk.md
#
# What it does    On every other member, it deletes the tang keys that can decrypt the node's key. If the node is still a member and
#                 is reachable, it also deletes the node's own key and tang keys. No server is sealed or restarted.
# Requirements    You need SSH access to the other members. You need no token and no PGP key, and the playbook does not take the lock.
# Options         -e node=<host> selects the node (required).
# Safety checks   The run fails if the host is not in the group vault or spare, or if the nodes do not use auto-unseal.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  Run the playbook again. It fails until it has reached every other member.
---
- name: Revoke the key of a node
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    nodes: "{{ groups['vault'] + groups['spare'] | default([]) }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { node: str }
      run_once: true

    - name: Check that a node is given
      ansible.builtin.assert:
        that: node | default('') in nodes
        fail_msg: "Name the host whose disk was stolen: -e node=<host>. Hosts: {{ nodes | join(', ') }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Delete the node's tang keys on each member
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: revoke
        apply: { ignore_unreachable: true }  # the next task names such a host
      vars:
        auto_unseal_node: "{{ hostvars[node].vault_node_id }}"
      when: reachability_contact is reachable

    - name: Check that every other member was reached, and print the next steps
      egi.secrets.validate:
        what: [auto_unseal.revocation]
      run_once: true
