---
- name: Check nodes, clocks, threshold and PGP keys
  egi.secrets.preflight:
  run_once: true
  register: vault_cluster_preflight

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Initialise a new cluster, or compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml
  vars:
    __vault_cluster_for_unseal: true

# The bundle contains the key shares, each encrypted with an operator's PGP key.
- name: Write the unseal bundle to each node
  ansible.builtin.include_tasks: write-bundle.yml
  when: not __vault_cluster_copy_is_current

- name: Record whether a server is started with data, for later rekeys
  ansible.builtin.import_tasks: record-starts.yml

- name: Submit shares to sealed nodes, and verify the members
  ansible.builtin.import_tasks: submit-shares.yml

- name: End a restore that was finished without restore_cluster
  ansible.builtin.include_tasks: end-finished-restore.yml
  when:
    - vault_server_state.restore | default(none) is not none
    - not (vault_server_state.restore.run_ended or vault_server_state.restore.abandoned)  # see after-unseal.yml
    - __vault_cluster_view.shares_complete
    - not __vault_cluster_in_restore | default(false)
