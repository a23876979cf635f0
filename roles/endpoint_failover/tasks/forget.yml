# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point forget of the role endpoint_failover
    new: the entry point release-unknown-sites

- name: End the maintenance of sites that are not in the inventory
  ansible.builtin.import_tasks: release-unknown-sites.yml
