# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point forgetful of the role vault_server
    new: the entry point refuse-empty-disk

- name: Check that the disk of a member is not empty
  ansible.builtin.import_tasks: refuse-empty-disk.yml
