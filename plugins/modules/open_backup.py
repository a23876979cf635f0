# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: open_backup
version_added: 1.0.0
short_description: Decrypt a backup on the controller
description:
  - Decrypts a backup with an operator's PGP key, and verifies it. Writes the snapshot without tokens and audit devices,
    since revoked tokens would be valid again, and every unseal bundle of the backup.
  - Fails if a host that the role C(backup) has read in this run has a newer verified backup.
options:
  backup:
    description: The encrypted backup on the controller, or a plain snapshot, for which O(bundle_file) has the keys.
    type: path
    required: true
  directory: {description: Directory for the opened backup. Created with mode 0700., type: path, required: true}
  bundle_file:
    description:
      - The controller's unseal bundle. It must have the keys of the backup, since a stolen host could have sent a backup
        with other keys. Default is C(vault_cluster_bundle_file).
    type: path
    required: true
  bundle_id: {description: ID of an unseal bundle whose keys an operator has compared., type: str, default: ""}
  accept_data_loss: {description: Only warn if a host has a newer verified backup., type: bool, default: false}
  gnupg_homes:
    description: GnuPG homes to decrypt with. C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
notes: [Runs on the controller and needs no cluster.]
attributes:
  check_mode:
    description: Runs with C(--check).
    support: partial
    details: Writes the decrypted backup to O(directory) in check mode too.
author: EGI Cloud secret management
"""

EXAMPLES = r"""
- name: Decrypt the backup
  egi.secrets.open_backup:
    backup: /home/alice/20261218T120000Z-vault-infn.backup
    directory: /home/alice/egi-secrets/restore
  run_once: true
"""

RETURN = r"""
snapshot: {description: File with the snapshot., returned: success, type: str}
bundles: {description: Files with the unseal bundles by name., returned: success, type: dict}
taken: {description: "When it was taken, in UTC.", returned: success, type: str, sample: "2026-12-18 12:00:07"}
sha256: {description: Checksum of the file O(backup)., returned: success, type: str, version_added: 1.5.0}
bundle_id: {description: ID of the keys that unseal the snapshot., returned: success, type: str, version_added: 1.6.0}
index: {description: Last entry of the Raft log in it., returned: success, type: int}
approles:
  description: >-
    Names of the AppRoles in the backup. After a restore, the credentials that they had at the time of the backup are valid
    again.
  returned: success
  type: list
  elements: str
  version_added: 1.3.0
sender: {description: The host that took it., returned: success, type: str}
version: {description: Version of the server that the snapshot is from., returned: success, type: str}
"""
