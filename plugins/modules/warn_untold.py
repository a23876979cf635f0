# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: warn_untold
short_description: Internal. Warn if the inventory configures no notifications of problems
version_added: 1.2.0
description:
  - Internal to the playbook deploy.verify. A release may change it.
  - It prints the same warnings as the status. It never fails.
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Warn if no notifications are configured
  egi.secrets.warn_untold:
  run_once: true
"""

RETURN = r"""
messages: {description: The warnings., returned: always, type: list, elements: str}
"""
