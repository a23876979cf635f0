# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point look of the role vault_server
    new: the entry point read-state

- name: Read the state of the node
  ansible.builtin.import_tasks: read-state.yml
