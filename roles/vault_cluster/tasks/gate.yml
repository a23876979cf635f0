# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point gate of the role vault_cluster
    new: the module egi.secrets.wait_until_healthy

- name: Wait until all members are healthy
  egi.secrets.wait_until_healthy:
  run_once: true
  register: vault_cluster_gate
