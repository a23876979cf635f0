# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot
version_added: 1.0.0
short_description: Take a snapshot of the cluster, and verify it by restoring it
description:
  - Takes a snapshot from the active node, and stores it on the controller with mode 0600. The task then restores it to a
    temporary server on the controller's loopback interface, and always removes that server afterwards. If enough shares can
    be decrypted, it also unseals the temporary server, and verifies that it is the same cluster.
  - It prints the file name and the result. A snapshot that fails this test is deleted, and the older snapshots are kept.
  - The server encrypts its snapshots, so reading one requires a threshold of unseal key shares.
options:
  binary: {description: The server's binary on the controller., type: path, required: true}
  directory: {description: Directory for snapshots., type: path, required: true}
  label: {description: Prefix of the file name., type: str, required: true}
  keep: {description: Number of snapshots with this label to keep., type: int, default: 10}
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.keys
  - egi.secrets.operation.login
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Take a snapshot
  egi.secrets.snapshot:
    binary: /home/alice/egi-secrets/.cache/releases/openbao/2.7.2/bao
    directory: /home/alice/egi-secrets/snapshots
    label: before-upgrade
  run_once: true
"""

RETURN = r"""
path: {description: File on the controller., returned: outside check mode, type: str}
size: {description: Size of the snapshot in bytes., returned: outside check mode, type: int}
index: {description: Index of the last Raft log entry in the snapshot., returned: outside check mode, type: int}
sha256: {description: SHA-256 checksum of the snapshot., returned: outside check mode, type: str}
opened: {description: Whether the restored server was unsealed too., returned: outside check mode, type: bool}
missing:
  description: Number of shares that were missing to unseal the temporary server.
  returned: outside check mode
  type: int
seconds: {description: Duration of the restore., returned: outside check mode, type: float}
"""
