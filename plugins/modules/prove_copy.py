# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: prove_copy
version_added: 1.1.0
short_description: Internal. Verify that the migrated copy has every secret, and wait until all nodes are voters
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It uses the root token in O(bundle), and no other login.
options:
  bundle: {description: Content of the new unseal bundle., type: str, required: true}
  snapshot: {description: The old service's snapshot on the controller., type: path, required: true}
  read_all: {description: "Read each secret, and report those that cannot be written again.", type: bool, default: false}
  rehearsed: {description: A rehearsal has read each secret., type: bool, default: false}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.product
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Verify that the migrated copy has every secret, and wait until all nodes are voters
  egi.secrets.prove_copy:
    bundle: "{{ migration_converted.bundle }}"
    snapshot: "{{ migration_snapshot_file }}"
  run_once: true
"""

RETURN = r"""
message: {description: How many secrets were compared and read., returned: success, type: str}
"""
