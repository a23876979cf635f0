# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point revoke_root of the role vault_cluster
    new: the entry point revoke-root

- name: Revoke the first root token
  ansible.builtin.import_tasks: revoke-root.yml
