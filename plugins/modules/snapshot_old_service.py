# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_old_service
version_added: 1.1.0
short_description: Internal. Write a snapshot of an old Vault to the controller
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - The file has no audit devices and no rate limits.
options:
  snapshot: {description: The old service's snapshot on the controller., type: path, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.migration.old
"""

EXAMPLES = r"""
- name: Write a snapshot of an old Vault to the controller
  egi.secrets.snapshot_old_service:
    members: "{{ groups['old_vault'] }}"
    ca_file: "{{ migration_old_ca_file }}"
    snapshot: "{{ migration_snapshot_file }}"
  run_once: true
"""
