---
# The full descriptions of these variables are in docs/variables.md.
# vault_version and vault_server_* define the version and configuration that the nodes should run.

# Maximum time for which a site is held while its node is restarted.
rolling_restart_hold: 2h
# Percentage of disk space that must be free in each filesystem of each node before any node is restarted.
rolling_restart_min_free: 5
# The playbook that messages tell the operator to run again.
rolling_restart_playbook: egi.secrets.operate.upgrade_cluster
