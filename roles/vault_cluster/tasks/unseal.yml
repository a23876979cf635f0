---
- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: compare-bundles.yml
  vars:
    __vault_cluster_for_unseal: true

- name: Submit shares to sealed nodes, and verify the members
  ansible.builtin.import_tasks: submit-shares.yml

- name: Report that the cluster is complete
  ansible.builtin.debug:
    msg: >-
      {{ 'These nodes are unsealed: ' ~ ansible_play_hosts | join(', ') ~ '.' if __vault_cluster_view.absent
         else 'All nodes are unsealed, and every member is a healthy voter.' }}
  run_once: true
  when: __vault_cluster_view.shares_complete

- name: Print the next step of the first key ceremony
  ansible.builtin.import_tasks: next-step.yml
