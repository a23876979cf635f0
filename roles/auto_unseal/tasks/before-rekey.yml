- name: Check that the risk is accepted
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: preflight

- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state

- name: Refuse to give shares to nodes that a recovery of the quorum has left behind
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: refuse-old-members

- name: Install auto-unseal, and read the nodes' public keys
  ansible.builtin.import_tasks: main.yml
