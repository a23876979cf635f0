# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: close_old_access
version_added: 1.1.0
short_description: Internal. Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It keeps the objects that the inventory declares. It logs in with the role C(configurator).
  - If a step fails, it completes the other steps, and then fails with a list of what remains.
options:
  uses: {description: Each node's record of when old logins were last used., type: list, elements: dict, default: []}
  unread_nodes:
    description: The nodes whose record is not in O(uses). They cause a warning before the change.
    type: list
    elements: str
    default: []
    version_added: 1.5.0
  shut_out: {description: Close the old access even if users still need it., type: bool, default: false}
  copy_bundle: {description: "For the rehearsal: the copy's unseal bundle, whose root token is used.", type: str}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups
  egi.secrets.close_old_access:
    uses: "{{ __migration_known_uses }}"
  run_once: true
"""

RETURN = r"""
message: {description: What was closed and who has lost access., returned: success, type: str}
"""
