# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point open of the role vault_cluster
    new: the module egi.secrets.unseal

- name: Submit the operator's shares to sealed nodes
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true
  register: vault_cluster_unseal
