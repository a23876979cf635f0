# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: read_old_access
version_added: 1.1.0
short_description: Internal. List the logins of the old Vault that still work
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
options:
  uses: {description: Each node's record of when old logins were last used., type: list, elements: dict, default: []}
  until: {description: The deadline for closing the old access., type: str, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.login
"""

EXAMPLES = r"""
- name: List the logins of the old Vault that still work
  egi.secrets.read_old_access:
    uses: "{{ __migration_known_uses }}"
    until: "2027-03-01"
  run_once: true
"""

RETURN = r"""
notes: {description: Which old logins work and when they were last used., returned: success, type: list, elements: str}
todo: {description: Problems for the status., returned: success, type: list, elements: str}
"""
