# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: generate_root
version_added: 1.0.0
short_description: Generate a root token with key shares
description:
  - Decrypts the operator's shares in memory on the controller. M(egi.secrets.root_attempt) then submits them on the active
    node. They are sent through standard input, which requires SSH pipelining.
  - The task does not fail if more shares are needed. RV(missing) says how many are missing and who holds them.
options:
  operator: {description: Recipient of the token., type: str, required: true}
  records: {description: "The nodes' records of the attempt, as JSON.", type: list, elements: str, default: []}
  now: {description: "Time of the active node, in seconds since the epoch.", type: float, required: true}
extends_documentation_fragment:
  - egi.secrets.operation.keys
  - egi.secrets.operation.bundle
  - egi.secrets.operation.operators
  - egi.secrets.operation.product
notes: [Delegate it to the active node.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Submit the operator's shares
  egi.secrets.generate_root:
    operator: alice
    records: []
    now: 1766073600
  delegate_to: vault-infn
  run_once: true
  become: true
"""

RETURN = r"""
record: {description: "The record that the nodes must store, as JSON.", returned: success, type: str}
complete: {description: Whether the server has generated the token., returned: success, type: bool}
missing: {description: Which shares are missing and who holds them., returned: success, type: str}
messages: {description: Messages about attempts that somebody else started., returned: success, type: list, elements: str}
"""
