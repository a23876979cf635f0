---
argument_specs:
  main:
    short_description: Restart nodes one at a time, until all run what the inventory asks for
    description:
      - Does what C(egi.secrets.operate.upgrade_cluster) does, for a new version, configuration or unit. Run it on the group C(vault),
        with C(become). Needs the variables of vault_server and vault_cluster, and those of endpoint_failover if there are generic names.
      - Standbys are restarted first, those without a generic name at their site before the others. The active node is restarted last.
    options: &options
      rolling_restart_hold:
        type: str
        default: 2h
        description: Maximum time for which the site of the node in progress is held, if nobody continues an interrupted run.
      rolling_restart_min_free:
        type: float
        default: 5
        description: Percent that must be free in each filesystem of each node before any node is restarted.
      rolling_restart_playbook:
        type: str
        default: egi.secrets.operate.upgrade_cluster
        description: The playbook that messages tell the operator to run again. Set by C(egi.secrets.operate.update_hosts).
  preflight:
    short_description: Check members, versions and free disk space
    options: *options
