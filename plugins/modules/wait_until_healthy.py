# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_until_healthy
version_added: 1.0.0
short_description: Wait until the cluster is healthy enough to restart the next node
description:
  - The cluster is healthy when every member is unsealed, autopilot reports each member as a healthy voter that is up to
    date, Raft has no other peers, and the cluster can tolerate the loss of O(tolerance) members.
  - If the cluster is not healthy within O(voter_timeout), the task fails and lists all problems. It changes nothing.
options:
  versions: {description: Maps a node to the server version that it must run., type: dict, default: {}}
  voter_timeout: {description: Timeout in seconds. The default is C(vault_cluster_voter_timeout)., type: float, default: 300}
  tolerance:
    description: Number of members that the cluster must be able to lose. C(vault_cluster_tolerance) changes the default.
    type: int
    default: 1
  absent:
    description: Raft node ids of members that are known to be down. Their problems are ignored.
    type: list
    elements: str
    default: []
    version_added: 1.4.0
  restart:
    description:
      - Raft node id of the node that you restart next. All other standbys must then be able to take over.
      - If this node cannot take over itself, that is not required. Instead, it must have received a rotation that it missed.
    type: str
    default: ""
    version_added: 1.4.0
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Wait until the restarted node is a healthy voter
  egi.secrets.wait_until_healthy:
    versions: {vault-infn: 2.7.2}
  run_once: true
"""

RETURN = r"""
leader: {description: The active node., returned: success, type: str}
waited: {description: Seconds that the task waited., returned: always, type: float}
problems: {description: One message for each problem., returned: on failure, type: list, elements: str}
"""
