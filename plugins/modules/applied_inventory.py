# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: applied_inventory
version_added: 1.6.0
short_description: Internal. Compare the checkout with the inventory that was applied last, and record it
description:
  - Internal to the playbooks of this collection. A release may change it.
  - The cluster stores the git commit of the inventory that was applied last. The task checks that the HEAD of your checkout
    contains that commit. See C(docs/runbooks/checkouts.md).
  - Without a login or an active node, it warns that the check was skipped. If C(egi_secrets_require_current_inventory) is
    false, it never fails.
  - Runs on the controller, with the variables of the group C(vault). Set C(run_once). It never reports a change.
options:
  state:
    description:
      - V(read) only warns.
      - V(checked) fails instead, if the checkout is behind, or may lack the changes that were applied last.
      - V(recorded) also fails if the checkout has uncommitted changes, except in check mode. It then records the checkout.
    type: str
    choices: [read, checked, recorded]
    default: recorded
extends_documentation_fragment: [egi.secrets.operation.login]
attributes:
  check_mode: {description: Records nothing with C(--check)., support: full}
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check that the checkout is up to date, and record its commit
  egi.secrets.applied_inventory:
  run_once: true
"""

RETURN = r"""
summary: {description: Who applied which commit before this task. Empty if that was not read., returned: always, type: str}
outdated:
  description: Whether the checkout is behind, or may lack the changes that were applied last.
  returned: always
  type: bool
message: {description: The warning. Empty if there is none., returned: always, type: str}
"""
