# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration
version_added: 1.0.0
short_description: Internal. Old name of the modules that migrate an old Vault
description:
  - Internal to the role C(migration).
  - Use the playbooks C(egi.secrets.migrate.*), which docs/migration.md describes.
  - Each step runs another operation, and names it in a warning. docs/upgrading.md lists them.
  - Steps for the old service take its nodes in O(members), and its token from the environment variable C(OLD_VAULT_TOKEN).
  - Steps that need the old keys are delegated to the first new node.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices: [survey, check_old, check_old_active, take_snapshot, check_old_unchanged, check_keys, convert, unseal,
      submit_shares, prove, check_no_writes, read_names, read_old_access, close_old_access]
  target:
    description: "The new service: C(version), C(objects), C(subjects), C(client_ids), C(issuer) and the claims."
    type: dict
  from_snapshot: {description: Survey the snapshot that the key holders have opened., type: bool, default: false}
  snapshot: {description: The old service's snapshot on the controller., type: path}
  on_node: {description: "Paths on the first node: C(snapshot), C(bundle) and C(socket).", type: dict}
  operators: {description: The share-holders. Default is C(vault_cluster_operators)., type: list, elements: dict}
  threshold: {description: Shares needed to unseal. Default is C(vault_cluster_threshold)., type: int, default: 2}
  cluster_name: {description: Name of the cluster in the unseal bundle., type: str}
  root_token_operator: {description: The operator who gets the first root token., type: str}
  gnupg_homes:
    description: GnuPG homes to decrypt with. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
  audit: {description: Audit devices to enable through the API., type: list, elements: dict, default: []}
  bundle: {description: The new unseal bundle., type: str}
  wait: {description: Seconds to wait for the shares of other operators., type: float, default: 600}
  names: {description: The checkers' C(settings) and the C(dyndns_ca)., type: dict}
  uses: {description: Each node's record of when old logins were last used., type: list, elements: dict, default: []}
  down: {description: Old hosts that are expected to be down., type: list, elements: str, default: []}
  read_all: {description: "Verify the copy by reading every secret, not only a sample.", type: bool, default: false}
  shut_out: {description: Close the old access even if users still need it., type: bool, default: false}
  until: {description: The deadline for closing the old access., type: str}
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.login, egi.secrets.operation.product]
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: As the operation that the step runs.
"""

EXAMPLES = r"""
- name: Disable legacy access
  egi.secrets.migration:
    step: close_old_access
  run_once: true
"""

RETURN = r"""
message: {description: What was done., returned: for some steps, type: str}
"""
