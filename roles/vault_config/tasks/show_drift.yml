# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point show_drift of the role vault_config
    new: the entry point show-drift

- name: Compare the configuration with the inventory
  ansible.builtin.import_tasks: show-drift.yml
