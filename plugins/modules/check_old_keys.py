# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_old_keys
version_added: 1.1.0
short_description: Internal. Check that enough unseal keys of the old Vault were submitted
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It also checks that this operator can decrypt the new root token.
  - Delegate it to the first new node, which it contacts over SSH.
options:
  cluster_name: {description: Name of the cluster in the unseal bundle., type: str, required: true}
  root_token_operator: {description: The operator who gets the first root token., type: str, required: true}
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation.operators
  - egi.secrets.operation.product
  - egi.secrets.migration.gnupg
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Check that enough unseal keys of the old Vault were submitted
  egi.secrets.check_old_keys:
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: alice
  delegate_to: "{{ groups['vault'] | first }}"
  run_once: true
"""
