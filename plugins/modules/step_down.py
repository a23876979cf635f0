# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: step_down
version_added: 1.0.0
short_description: Make the active node step down
description:
  - If O(node) is the active node, the task makes it step down, and waits until another node is active. It repeats the
    request if the same node wins the election. It does nothing if another node is already active.
  - It fails without a step-down if Raft could elect a standby that cannot take over.
  - While the node is sending a snapshot, the task waits. If that takes more than five minutes, it fails without a step-down.
options:
  node: {description: Raft node id of the node that must not be active., type: str, required: true}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Make vault-ifca step down
  egi.secrets.step_down:
    node: vault-ifca
  run_once: true
"""

RETURN = r"""
leader: {description: The active node afterwards., returned: always, type: str}
attempts: {description: Number of requests to step down., returned: always, type: int}
seconds: {description: Seconds from the first request until another node was active., returned: always, type: float}
"""
