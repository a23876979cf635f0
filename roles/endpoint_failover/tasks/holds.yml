# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point holds of the role endpoint_failover
    new: the module egi.secrets.site_hold with state read

- name: Read the maintenance holds
  egi.secrets.site_hold:
    state: read
  run_once: true
  register: endpoint_failover_holds
