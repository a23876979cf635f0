---
- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: compare-bundles.yml
  vars:
    __vault_cluster_for_unseal: true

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

- name: End a restore that is abandoned
  ansible.builtin.include_tasks: end-restore.yml
  when: __vault_cluster_has_abandoned_restore and __vault_cluster_view.shares_complete

- name: Print the result and the next step
  ansible.builtin.import_tasks: next-step.yml
  vars:
    __vault_cluster_reports_unseal: true
