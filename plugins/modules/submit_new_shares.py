# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: submit_new_shares
version_added: 1.1.0
short_description: Internal. Submit the new shares while another operator runs the migration or its rehearsal
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It ends when that run has discarded the old unseal keys, and fails after an hour.
  - Delegate it to the first new node, which it contacts over SSH.
options:
  node_bundle: {description: Path at which the other run writes the unseal bundle on that node., type: str, required: true}
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Checks the operator's PGP key and the first node, and always reports a change.
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.operators
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Submit the new shares while another operator runs the migration or its rehearsal
  egi.secrets.submit_new_shares:
    node_bundle: /etc/openbao/unseal-bundle.json
  delegate_to: "{{ groups['vault'] | first }}"
  run_once: true
"""
