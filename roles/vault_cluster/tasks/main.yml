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

- name: Write the unseal bundle to each node
  ansible.builtin.include_tasks: write-bundle.yml
  vars:
    __vault_cluster_for_unseal: true
  when: not __vault_cluster_copy_is_current

- name: Record whether a server is started with data, for later rekeys
  ansible.builtin.import_tasks: record-starts.yml

- name: Submit shares to sealed nodes, and wait for the members
  ansible.builtin.include_tasks: submit-shares.yml
  register: vault_cluster_unseal
  when: __vault_cluster_unsettled

# It is not an error if a node still needs the shares of other operators.
- name: Verify that the members match the inventory
  egi.secrets.validate:
    what: [cluster.voters]
  run_once: true
  when: __vault_cluster_view.shares_complete

- name: End a restore that is finished or abandoned
  ansible.builtin.include_tasks: end-restore.yml
  vars:
    __vault_cluster_finishes_restore: "{{ not __vault_cluster_in_restore | default(false) }}"
  when: (__vault_cluster_has_restore or __vault_cluster_has_abandoned_restore) and __vault_cluster_view.shares_complete
