# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: find_active_node
version_added: 1.5.0
short_description: Internal. Ask the nodes' APIs which node is active
description:
  - Internal to the role C(vault_config). It needs neither SSH nor a login.
  - If a majority of the nodes is unsealed, it waits for the end of an election.
options: {}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
"""

EXAMPLES = r"""
- name: Find the active node
  egi.secrets.find_active_node:
  run_once: true
  register: found
"""

RETURN = r"""
active: {description: "The Raft node id of the active node, or empty if none responds.", returned: success, type: str}
"""
