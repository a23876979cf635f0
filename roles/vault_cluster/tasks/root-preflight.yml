---
- name: Check the nodes
  egi.secrets.preflight:
    require_cluster: true
  run_once: true
  register: vault_cluster_preflight

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Wait for the end of an election
  ansible.builtin.include_tasks: read-member-state.yml
  vars:
    vault_cluster_settle_timeout: 60
  when: __vault_cluster_view.active | length == 0

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

- name: Require an active node
  ansible.builtin.assert:
    that: __vault_cluster_view.active | length > 0
    fail_msg: >-
      None of the nodes that SSH can reach is active. Unseal a majority of the members first (egi.secrets.operate.unseal).
      {{ 'If --limit excludes the active node, run this without --limit.' if __vault_cluster_excluded else '' }}
    quiet: true
  run_once: true
