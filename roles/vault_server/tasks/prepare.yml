# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point prepare of the role vault_server
    new: the entry point prepare-restart

- name: Install the release and write the configuration
  ansible.builtin.import_tasks: prepare-restart.yml
