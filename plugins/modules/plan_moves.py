# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: plan_moves
version_added: 1.0.0
short_description: Decide which generic names move to which site
description:
  - Reads the checkers' reports, which an earlier task has registered. Needs no login, and changes nothing.
options:
  to: {description: The new site. The task fails if it cannot take the names., type: str, default: ""}
  names:
    description: Names to move to O(to). If empty, all names that have this site as a candidate are moved.
    type: list
    elements: str
    default: []
  away_from:
    description: >-
      As an alternative to O(to), the sites that will be stopped, in order. The names that point to the first site move to a
      site that is not in this list. Names without such a candidate are omitted.
    type: list
    elements: str
    default: []
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Decide which generic names move to which site
  egi.secrets.plan_moves:
    to: infn
  run_once: true
"""

RETURN = r"""
moves: {description: Maps each target site to the names that move there., returned: success, type: dict}
checker: {description: The host whose checker has the most reliable report., returned: with O(to), type: str}
"""
