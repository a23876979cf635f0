---
- name: Check the nodes
  egi.secrets.preflight:
    require_cluster: true
  run_once: true
  register: vault_cluster_preflight

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

- name: Revoke the first root token, and verify this
  egi.secrets.revoke_root:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true
  register:
    vault_cluster_init: _task.result  # contains the updated unseal bundle
    __vault_cluster_revocation: _task.result  # for next-step.yml

- name: Write the unseal bundle to each node
  ansible.builtin.import_tasks: write-bundle.yml
  when: not vault_cluster_init.unproven
