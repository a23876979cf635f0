# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: unseal
version_added: 1.0.0
short_description: Submit the operator's unseal key shares to sealed nodes
description:
  - Decrypts in memory, with GnuPG, the shares whose secret key is available, and submits them to every sealed node. A node
    that has not yet joined the cluster joins as soon as another node is active, and is then unsealed.
  - The task does not fail if more shares are needed. RV(messages) says how many each node still needs and who holds them.
    The next operator's run continues from there.
  - Anyone who can reach a sealed node can submit a share of another cluster. The task restarts such an unseal attempt.
  - If a node rejects a full set of shares, the task names the other key sets that the nodes and the controller have.
  - If the clock of a node is more than an hour ahead of all other known clocks, that node gets no shares. The other
    nodes get their shares, and the task then fails.
  - The same applies to a node without data that may still be a voter, if the role C(vault_server) has read the nodes.
    It also applies to a node with the data of a restore that other members have abandoned. If such a node is unsealed
    already, and no node is active, the task sends no share at all.
  - A node that has data gets no share either if the active node does not list it as a member.
options:
  use_bundle:
    description: Whether to use O(bundle) instead of O(bundle_file) outside check mode too.
    type: bool
    default: false
    version_added: 1.5.0
  selected:
    description: Whether an operator has selected these keys. An attempt with shares of other keys is then only restarted.
    type: bool
    default: false
    version_added: 1.6.0
  new_members:
    description: Raft node ids of the nodes that may join because Raft is known to have no peer with that id.
    type: list
    elements: str
    default: []
    version_added: 1.5.0
  ignore_clocks:
    description: Whether to unseal a node even if its clock is ahead. The default is C(vault_cluster_ignore_clocks).
    type: bool
    default: false
  allow_abandoned_data:
    description: >-
      Whether to send shares even if a node has the data of an abandoned restore. The default is
      C(vault_cluster_allow_abandoned_data).
    type: bool
    default: false
    version_added: 1.7.0
  join_timeout: {description: Seconds to wait for a node to join and to receive the data., type: float, default: 900.0}
  unseal_timeout: {description: Seconds to wait for a node that has all its shares., type: float, default: 120.0}
  leader_timeout: {description: Seconds to wait for an active node once a majority is unsealed., type: float, default: 300.0}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.keys
  - egi.secrets.operation.bundle
  - egi.secrets.operation.product
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Submit the operator's key shares
  egi.secrets.unseal:
  run_once: true
"""

RETURN = r"""
nodes:
  description: State of each node afterwards.
  returned: always
  type: list
  elements: dict
  sample:
    - {name: vault-infn, role: sealed, initialized: true, sealed: true, progress: 1, threshold: 2, missing: 1,
       holders: [ifca], failures: []}
accepted_by:
  description: The nodes that this task has unsealed with the current keys of the bundle.
  returned: always
  type: list
  elements: str
  version_added: 1.6.0
active: {description: Name of the active node. Empty if no node is active., returned: always, type: str}
messages:
  description: Messages that say which shares are missing and who holds them.
  returned: always
  type: list
  elements: str
blocked:
  description: >-
    Nodes whose server must be restarted before you unseal again. Either a wrong share has blocked them while they were
    joining, or C(vault_server_state) shows that they have sealed themselves because they lacked the encryption key.
  returned: always
  type: list
  elements: str
to_start:
  description: >-
    Nodes without data whose server can join now. C(vault_server_state) shows that it is stopped and disabled. Start it, and
    unseal again.
  returned: always
  type: list
  elements: str
  version_added: 3.0.0
failures: {description: One message for each error., returned: on failure, type: list, elements: str}
"""
