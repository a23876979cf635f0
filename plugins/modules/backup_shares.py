# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_shares
version_added: 1.0.0
short_description: Submit an operator's shares to a temporary server with a backup
description:
  - Decrypts the operator's shares in memory on the controller. M(egi.secrets.opened_backup) then sends them through standard
    input to C(secrets-backup open) on the host, which requires SSH pipelining.
  - After the last share, that program either verifies that the backup can be read, or restores the missing secrets of one
    folder to the cluster. For the restore, it gets temporary credentials that can only create secrets in this folder.
  - The task does not fail if more shares are needed. RV(message) says how many are missing and who holds them.
options:
  bundle_file:
    description: The controller's unseal bundle, which must have the keys of the backup. Default is
      C(vault_cluster_bundle_file).
    type: path
    required: true
  gnupg_homes:
    description: GnuPG homes with the operator's secret keys. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
  playbook: {description: The playbook that the next operator must run., type: str, default: ""}
  record:
    description: >-
      File on the controller to which a dated entry is appended after the last share of a rehearsal was tried. If empty, no
      entry is written.
    type: str
    default: ""
    version_added: 1.2.0
  beside:
    description: >-
      If a secret still exists, restore it as C(NAME.restored-TIME) in the same folder. The current secret is not changed.
    type: bool
    default: false
    version_added: 1.3.0
extends_documentation_fragment: [egi.secrets.operation]
notes: [Delegate it to the host where the backup is open.]
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Decrypts the shares, but submits none, and restores nothing.
"""

EXAMPLES = r"""
- name: Submit the operator's shares
  egi.secrets.backup_shares:
    playbook: egi.secrets.operate.rehearse_restore
  delegate_to: vault-infn
  run_once: true
  become: true
"""

RETURN = r"""
done: {description: Whether there were enough shares., returned: success, type: bool}
not_restored: {description: Paths of the secrets that could not be written., returned: success, type: list, elements: str}
message: {description: "What was done, or who must continue.", returned: success, type: str}
"""
