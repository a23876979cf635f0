# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_no_writes
version_added: 1.1.0
short_description: Internal. Refuse a rollback to the old Vault that would lose writes of users
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It uses the root token in O(bundle) until that is revoked, and then the operator's login.
options:
  bundle: {description: Content of the new unseal bundle., type: str, required: true}
  snapshot: {description: The old service's snapshot on the controller., type: path, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.login
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Check that no user has written to the new service
  egi.secrets.check_no_writes:
    bundle: "{{ migration_converted.bundle }}"
    snapshot: "{{ migration_snapshot_file }}"
  run_once: true
"""
