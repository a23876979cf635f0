# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: clocks
version_added: 1.0.0
short_description: Compare the clocks of the nodes with the controller's
description:
  - Requests the time from each node, which takes about a second.
  - Nodes that do not respond are omitted. The task needs no token and changes nothing.
extends_documentation_fragment: [egi.secrets.operation]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Compare the clocks
  egi.secrets.clocks:
  run_once: true
"""

RETURN = r"""
clocks:
  description: >-
    Maps each node to two numbers in seconds: how far its clock is ahead of the controller's, and the measurement error.
  returned: always
  type: dict
  sample: {vault-infn: [0.012, 0.031]}
"""
