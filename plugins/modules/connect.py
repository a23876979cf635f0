# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: connect
short_description: Internal. Test the SSH connection to a host
version_added: 1.4.0
description:
  - Internal to the role reachability. A release may change it.
  - It needs no Python on the host. If the host is unreachable, the message names the runbook.
  - A host that hangs, or cannot write temporary files, counts as unreachable.
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Test the SSH connection
  egi.secrets.connect:
"""

RETURN = r"""
rc: {description: The exit code of the test command., returned: if the host is reachable, type: int}
broken: {description: The host and the cause., returned: if it hangs or cannot write temporary files, type: str}
"""
