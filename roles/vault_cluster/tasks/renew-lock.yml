# Old name of an entry point: docs/upgrading.md.
- name: Warn of the old name
  egi.secrets.renamed:
    old: the entry point renew-lock of the role vault_cluster
    new: the entry point lock

- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
