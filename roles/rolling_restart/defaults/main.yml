---
# vault_version and vault_server_* say what the nodes should run.

rolling_restart_hold: 2h  # the site of the node in progress is held for this time at most
rolling_restart_min_free: 5  # percent that must be free in each filesystem of each node
rolling_restart_playbook: egi.secrets.operate.upgrade_cluster  # what messages tell the operator to run again
