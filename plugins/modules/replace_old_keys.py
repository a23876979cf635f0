# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: replace_old_keys
version_added: 1.1.0
short_description: Internal. Unseal a restored copy with the old keys, and replace them by PGP shares
description:
  - Internal to the migration from an old Vault, which docs/migration.md describes.
  - It also revokes the old root tokens, and prepares the old roles, policies and groups for C(egi.secrets.site).
  - Delegate it to the first new node, which it contacts over SSH.
options:
  node_snapshot: {description: Path of the restored snapshot on that node., type: str, required: true}
  socket: {description: Path of the server's socket on that node., type: str, required: true}
  cluster_name: {description: Name of the cluster in the unseal bundle., type: str, required: true}
  root_token_operator: {description: The operator who gets the first root token., type: str, required: true}
  target: {description: "The new service: C(version), C(objects), C(subjects), C(issuer) …", type: dict, required: true}
  audit: {description: Audit devices to enable through the API., type: list, elements: dict, default: []}
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Only checks the operators' PGP keys, and returns no results.
  diff_mode: {description: Shows changes with C(--diff)., support: none}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.operators
  - egi.secrets.operation.product
  - egi.secrets.migration.gnupg
"""

EXAMPLES = r"""
- name: Unseal a restored copy with the old keys, and replace them by PGP shares
  egi.secrets.replace_old_keys:
    node_snapshot: /var/lib/secrets-migration/last.snap
    socket: "{{ __migration_profile.paths.socket }}"
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: alice
    target: "{{ __migration_target }}"
  delegate_to: "{{ groups['vault'] | first }}"
  run_once: true
"""

RETURN = r"""
bundle: {description: Content of the new unseal bundle., returned: success, type: str}
message: {description: The numbers of revoked and of valid tokens., returned: success, type: str}
"""
