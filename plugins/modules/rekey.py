# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rekey
version_added: 1.0.0
short_description: Replace the key shares of a cluster, one step at a time
description:
  - If O(operators), their keys or O(threshold) differ from the unseal bundle, the server generates new shares, encrypts them
    to the operators, and verifies them. The old shares stay valid until the last step.
  - The task submits the shares that the keyrings can decrypt, but only to a rekey that this module started. Any other rekey
    is cancelled and reported. The task does not fail if more shares are needed. RV(messages) says how many are missing and
    who holds them.
  - Store the returned bundle on every node after each step. A step that is out of order does nothing.
  - The task fails if the cluster does not store the new threshold and number of shares. You must store RV(bundle) on every
    node even then.
  - With O(auto_unseal), each node gets a threshold of shares, encrypted to the key that the role C(auto_unseal) has read
    from the node.
options:
  step:
    description:
      - V(begin) starts a rekey, or finds out how far an earlier one has come. V(give) submits old shares. V(verify) submits
        new shares, all but the last one needed. V(close) submits that one, which makes the new shares valid.
      - V(check) is optional, and changes and returns nothing. It fails if a rekey is needed but O(safe_nodes) is empty.
    type: str
    required: true
    choices: [check, begin, give, verify, close]
  key_min_days:
    description: Days that an operator's key must stay valid. C(vault_cluster_key_min_days) changes the default.
    type: float
    default: 90.0
  safe_nodes:
    description:
      - Raft node ids of the nodes whose server has initialised the cluster or was started with its data. Another one may not
        store the new threshold. The step V(begin) makes one of them active, and shares are sent only to them.
      - The entry point C(rekey-step) of the role C(vault_cluster) finds them.
    type: list
    elements: str
    required: true
  anew: {description: Generate new shares even if the bundle matches the declaration., type: bool, default: false}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.keys
  - egi.secrets.operation.operators
  - egi.secrets.operation.nodes
  - egi.secrets.operation.login
  - egi.secrets.operation.product
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Start a rekey
  egi.secrets.rekey:
    step: begin
    safe_nodes: [vault-iisas, vault-infn]
  run_once: true
"""

RETURN = r"""
bundle: {description: "The unseal bundle as JSON, to be kept on every node.", returned: always, type: str}
bundle_id: {description: SHA-256 of threshold and shares., returned: always, type: str}
retired:
  description:
    - The replaced bundle as JSON, or empty if none was replaced. Store it on the nodes before RV(bundle), which does not
      contain the old shares.
    - The step V(begin) returns the most recently replaced bundle, in case that run was interrupted.
  returned: always
  type: str
root_token: {description: As M(egi.secrets.initialise) returns it., returned: always, type: dict}
replaces_keys:
  description: >-
    Whether this run may replace the keys, so that you should take a backup first. To find out, run V(begin) in check mode.
  returned: always
  type: bool
messages:
  description: Messages that say which shares are missing and who holds them.
  returned: always
  type: list
  elements: str
"""
