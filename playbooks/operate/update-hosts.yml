# Installs Debian's updates on the nodes and reboots them, one after the other. Runbook: docs/runbooks/update-hosts.md
#
# What it does     takes a snapshot and tests it. Then for each host that has updates or needs a reboot, standbys first
#                  (roles/rolling_restart/tasks/node.yml):
#                    1. drains its site
#                    2. installs the updates
#                    3. reboots the host
#                    4. submits your shares
#                    5. waits until the node is a healthy voter that has caught up, and releases the site
# What it needs    all members; an operator's access token in OIDC_ACCESS_TOKEN, or a VAULT_TOKEN; your PGP key
# What it refuses  what upgrade-cluster.yml refuses
# If interrupted   run it again. It finishes the host in progress and continues. If shares of other operators are missing, it ends
#                  without an error and says who must continue
---
- name: Restart the servers with updates of their hosts
  ansible.builtin.import_playbook: upgrade-cluster.yml
  vars:
    rolling_restart_update_hosts: true
