# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_old_service
version_added: 1.1.0
short_description: Internal. Check that an old Vault is available, can be migrated, and has not changed
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It always requires an active node. Only the checks of O(target) and O(unchanged_since) need a token.
options:
  target: {description: Require that it can be migrated to this service. See M(egi.secrets.survey_old_service)., type: dict}
  down: {description: Old hosts that are expected to be down., type: list, elements: str, default: []}
  until: {description: "With O(target), fail if this deadline for closing the old access is past.", type: str}
  accept_data_loss:
    description: With O(target), only warn about a secrets engine that the new servers cannot run.
    type: bool
    default: false
  unchanged_since: {description: Require the same secrets and lockers as in this snapshot on the controller., type: path}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.migration.old
  - egi.secrets.operation.product
"""

EXAMPLES = r"""
- name: Check that an old Vault is available, can be migrated, and has not changed
  egi.secrets.check_old_service:
    members: "{{ groups['old_vault'] }}"
    ca_file: "{{ migration_old_ca_file }}"
    target: "{{ __migration_target }}"
  run_once: true
"""
