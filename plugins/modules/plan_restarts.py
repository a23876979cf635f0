# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: plan_restarts
version_added: 1.0.0
short_description: Decide which nodes are restarted, and in which order
description:
  - Reads the state of the nodes and the checkers' reports, which earlier tasks have registered. Changes nothing.
options: {}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Decide which nodes are restarted, and in which order
  egi.secrets.plan_restarts:
  run_once: true
"""

RETURN = r"""
order: {description: Hosts with a pending restart. The active node is last., returned: always, type: list, elements: str}
description: {description: The plan for operators., returned: always, type: list, elements: str}
newest: {description: The newest version that a node runs., returned: always, type: str}
"""
