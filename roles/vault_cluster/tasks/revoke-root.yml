---
- name: Check the nodes
  egi.secrets.preflight:
  run_once: true
  register: vault_cluster_preflight

- name: Require an initialised cluster
  ansible.builtin.assert:
    that: vault_cluster_preflight.initialized
    fail_msg: None of the nodes is initialised, so there is no root token to revoke. Run egi.secrets.site first.
    quiet: true
  run_once: true

- name: Read the state of each node
  ansible.builtin.import_tasks: read-member-state.yml

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: initialise.yml

- name: Revoke the first root token, and verify this
  egi.secrets.revoke_root:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true
  register: vault_cluster_init  # contains the updated unseal bundle

- name: Write the unseal bundle to each node
  ansible.builtin.import_tasks: write-bundle.yml
  when: not vault_cluster_init.unproven

- name: Report the result
  egi.secrets.show:
    msg: "{{ vault_cluster_init.messages }}"
  run_once: true
  register: __vault_cluster_revocation  # for next-step.yml
