# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: unseal_copy
version_added: 1.1.0
short_description: Internal. Submit the new shares, and wait until all nodes of the copy are unsealed
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - The other operators run M(egi.secrets.submit_new_shares) meanwhile.
options:
  bundle: {description: Content of the new unseal bundle., type: str, required: true}
  wait: {description: Seconds to wait for the shares of other operators., type: float, default: 600}
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Contacts no node, and always reports a change.
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Submit the new shares, and wait until all nodes of the copy are unsealed
  egi.secrets.unseal_copy:
    bundle: "{{ migration_converted.bundle }}"
  run_once: true
"""
