---
# After a rekey, some copies of the unseal bundle can be older. The newest one is written to the controller and to every node.
- name: Check the nodes
  egi.secrets.preflight:
    require_cluster: true
  run_once: true
  register: vault_cluster_preflight

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

- name: Write the unseal bundle to each node
  ansible.builtin.include_tasks: write-bundle.yml
  when: not __vault_cluster_copy_is_current
