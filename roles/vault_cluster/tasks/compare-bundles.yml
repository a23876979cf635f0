---
# After a rekey, some copies of the unseal bundle can be older. The newest one is written to the controller and to every node.
- name: Check the nodes
  egi.secrets.preflight:
  run_once: true
  register: vault_cluster_preflight

- name: Require an initialised cluster
  ansible.builtin.assert:
    that: vault_cluster_preflight.initialized
    fail_msg: None of the nodes is initialised, so there is no cluster yet. Run egi.secrets.site first.
    quiet: true
  run_once: true

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

- name: Write the unseal bundle to each node
  ansible.builtin.include_tasks: write-bundle.yml
  when: not __vault_cluster_copy_is_current
