# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: takeover
version_added: 1.4.0
short_description: Internal. Find the standbys that cannot take over
description:
  - Internal to the roles rolling_restart and membership. A release may change it.
  - An unsealed standby cannot take over from the active node if it has missed a rotation of the encryption key, if one of
    its audit devices differs from that of the active node, or if it is far behind in Raft.
options:
  anonymous:
    description:
      - Do not log in, and find only the standbys that report a missing encryption key. They do so after an election.
      - Waits up to a minute for standbys that are catching up. O(restarted) and O(joined) are ignored.
    type: bool
    default: false
    version_added: 1.5.0
  restarted:
    description:
      - Raft node id of a node that you have just restarted. The cluster then no longer records that it missed a rotation.
      - Before that restart, run M(egi.secrets.wait_until_healthy) with C(restart), which waits until the node has caught up.
    type: str
    default: ""
  joined:
    description:
      - Raft node id of a node that has just joined. If the cluster has recorded a key rotation and has fewer than 20,000
        Raft entries, the node may have loaded an old key. It is then recorded as having missed the rotation.
    type: str
    default: ""
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Find the standbys that cannot take over
  egi.secrets.takeover:
  run_once: true
  register: standbys
"""

RETURN = r"""
problems: {description: Maps each standby that cannot take over to a message., returned: always, type: dict}
missed_rotation: {description: The standbys that lack the current key., returned: always, type: list, elements: str}
repairs:
  description: The standbys that cannot take over and have a pending restart, in the order of their restarts.
  returned: always
  type: list
  elements: str
"""
