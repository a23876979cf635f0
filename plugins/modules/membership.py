# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: membership
version_added: 1.0.0
short_description: Plan the changes that make the Raft members match the inventory, and remove a peer
description:
  - Compares the Raft configuration and autopilot's reports with the inventory, and returns the necessary changes in order.
    If the changes are not possible, the task fails with the reason.
  - With O(act), it removes that peer if its removal is the next change. If the peer is the active node, it steps down first.
options:
  hosts:
    description: The hosts of the group C(vault). O(members) also contains the hosts that are leaving the group.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Raft node id., type: str, required: true}
      has_data: {description: Whether the host's disk holds Raft data. Null if the host is unreachable., type: bool}
      damage: {description: As M(egi.secrets.node_state) returns it., type: dict}
  remove: {description: Raft node ids that the operator agrees to remove., type: list, elements: str, default: []}
  wipe:
    description: Whether the disks of the nodes in O(remove) may be wiped if they are not members.
    type: bool
    default: false
  act: {description: "The peer to remove. If empty, the task only returns the plan.", type: str, default: ""}
  patience: {description: Seconds to wait for a temporary condition to end., type: float, default: 60.0}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Plan the removal of vault-ifca
  egi.secrets.membership:
    hosts: [{name: vault-iisas, has_data: true}, {name: vault-infn, has_data: true}, {name: vault-ifca, has_data: false}]
    remove: [vault-ifca]
  run_once: true
"""

RETURN = r"""
plan: {description: One line for each change., returned: always, type: list, elements: str}
next:
  description: The first change, with its C(kind) (empty, step down, remove, add, done) and C(name).
  returned: always
  type: dict
removals: {description: Peers that will be removed., returned: always, type: list, elements: str}
changes: {description: The node that each change is about., returned: always, type: list, elements: str}
notes:
  description: One message for each entry of O(remove) that is not carried out.
  returned: always
  type: list
  elements: str
peers: {description: Raft node ids of all members of Raft., returned: always, type: list, elements: str}
"""
