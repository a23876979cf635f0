# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point all-members of the role vault_cluster
    new: the entry point require-all-members

- name: Require all members
  ansible.builtin.import_tasks: require-all-members.yml
