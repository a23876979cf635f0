---
argument_specs:
  main:
    short_description: Restarts the nodes one at a time, until all run the version and configuration in the inventory
    description:
      - The role has the steps of C(egi.secrets.operate.upgrade_cluster), which applies a new version, configuration or systemd unit.
        It cannot run on its own. Import that playbook.
      - The standbys are restarted first, beginning with those that no generic name points to. The active node is restarted last.
    options: &options
      rolling_restart_hold:
        type: str
        default: 2h
        description: >-
          Maximum time for which a site is held while its node is restarted. If a run is interrupted and nobody continues it, the hold
          expires after this time.
      rolling_restart_min_free:
        type: float
        default: 5
        description: Percentage of disk space that must be free in each filesystem of each node before any node is restarted.
      rolling_restart_playbook:
        type: str
        default: egi.secrets.operate.upgrade_cluster
        description: >-
          The playbook that messages tell the operator to run again. The playbook C(egi.secrets.operate.update_hosts) sets this
          variable.
  preflight:
    short_description: Checks the members, their versions and their free disk space
    options: *options
