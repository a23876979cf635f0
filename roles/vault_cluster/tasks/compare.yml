# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point compare of the role vault_cluster
    new: the entry point compare-bundles

- name: Compare the copies of the unseal bundle
  ansible.builtin.import_tasks: compare-bundles.yml
