# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point join of the role vault_cluster
    new: the entry point compare-bundles and the module egi.secrets.unseal

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: compare-bundles.yml

- name: Submit the operator's shares to sealed nodes
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
    use_bundle: true
  run_once: true
  register: vault_cluster_unseal
