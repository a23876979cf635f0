# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: survey_old_service
version_added: 1.1.0
short_description: Internal. Describe an old Vault, and what the migration will change
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - With O(from_snapshot), delegate it to the first new node. It then needs no token.
options:
  target: {description: "The new service: C(version), C(objects), C(subjects), C(issuer) …", type: dict, required: true}
  down: {description: Old hosts that are expected to be down., type: list, elements: str, default: []}
  from_snapshot: {description: Survey the snapshot that the key holders have opened., type: bool, default: false}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.migration.old
  - egi.secrets.operation.product
"""

EXAMPLES = r"""
- name: Describe an old Vault, and what the migration will change
  egi.secrets.survey_old_service:
    members: "{{ groups['old_vault'] }}"
    ca_file: "{{ migration_old_ca_file }}"
    target: "{{ __migration_target }}"
  delegate_to: "{{ groups['vault'] | first }}"
  run_once: true
"""

RETURN = r"""
report: {description: The survey., returned: success, type: str}
blockers: {description: Problems that block the migration., returned: success, type: list, elements: str}
"""
