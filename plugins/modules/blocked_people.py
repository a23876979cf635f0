# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: blocked_people
version_added: 1.1.0
short_description: List the blocked users
description:
  - Finds the users that C(egi.secrets.person) has blocked, and entities that were disabled manually. This takes one request
    for each entity.
  - A user who is blocked only for as long as their folder is being removed is omitted.
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: List the blocked users
  egi.secrets.blocked_people:
  run_once: true
  register: blocked
"""

RETURN = r"""
subjects: {description: Check-in subjects of the blocked users., returned: success, type: list, elements: str}
case_sensitive: {description: Whether subjects that differ only in case are different users., returned: success, type: bool}
active: {description: Always true., returned: if the module fails although a node is active, type: bool}
"""
