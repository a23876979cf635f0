- name: Check that the inventory accepts the risk of auto-unseal
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: preflight

- name: Read the state of the nodes
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: read-state

- name: Check that no node with data from before a quorum recovery gets shares
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: refuse-old-members

- name: Install auto-unseal, and read the nodes' public keys
  ansible.builtin.import_tasks: main.yml
