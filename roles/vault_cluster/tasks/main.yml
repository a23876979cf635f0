---
- name: Check nodes, clocks, threshold and PGP keys
  egi.secrets.preflight:
  run_once: true
  register: vault_cluster_preflight

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Initialise a new cluster, or compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

# The bundle contains the key shares, each encrypted with an operator's PGP key.
- name: Write the unseal bundle to each node
  ansible.builtin.import_tasks: write-bundle.yml

- name: Record whether a server is started with data, for later rekeys
  ansible.builtin.import_tasks: record-starts.yml

- name: Submit shares to sealed nodes, and verify the members
  ansible.builtin.import_tasks: submit-shares.yml
