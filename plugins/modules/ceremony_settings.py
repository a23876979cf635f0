# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ceremony_settings
version_added: 1.0.0
short_description: Check the settings of the key ceremony before a node runs
description:
  - Checks the operators, their PGP keys, the threshold, the CA file and the location of the unseal bundle. The task changes
    nothing.
  - A key that expires soon is accepted if the cluster already exists, which means that the controller has its unseal bundle
    or a node is initialised.
  - A new cluster must survive the loss of one operator's PGP key, unless the inventory sets C(vault_cluster_threshold).
options:
  cluster_name: {description: Name of the cluster., type: str, required: true}
  root_token_operator: {description: The operator who gets the first root token., type: str, required: true}
  bundle_file:
    description: Path of the unseal bundle. The default is C(vault_cluster_bundle_file).
    type: path
    required: true
  offline:
    description: Whether the cluster may exist although no node responds, as in the review of a pull request.
    type: bool
    default: false
  key_min_days:
    description: Days that an operator's key must stay valid. C(vault_cluster_key_min_days) changes the default.
    type: float
    default: 90.0
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.operators, egi.secrets.operation.nodes]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Check the operators, their PGP keys and the threshold
  egi.secrets.ceremony_settings:
    cluster_name: egi-secrets
    root_token_operator: alice
  run_once: true
"""
