# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point renew-lock of the role vault_cluster
    new: the entry point lock

- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
