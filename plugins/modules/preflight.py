# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight
version_added: 1.0.0
short_description: Check nodes, clocks, threshold and the operators' PGP keys
description:
  - Reports everything that would make an initialisation fail, all at once. Changes nothing.
  - Once the cluster is initialised, problems with a node, a clock or a key are warnings, so that the other nodes can still
    be unsealed.
options:
  key_min_days:
    description: Days that an operator's key must stay valid. C(vault_cluster_key_min_days) changes the default.
    type: float
    default: 90.0
  max_clock_offset:
    description: Seconds that the clocks of two members may differ. C(vault_cluster_max_clock_offset) changes the default.
    type: float
    default: 1.0
extends_documentation_fragment: [egi.secrets.operation, egi.secrets.operation.operators]
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Check nodes, clocks, threshold and the operators' PGP keys
  egi.secrets.preflight:
  run_once: true
"""

RETURN = r"""
initialized: {description: Whether any node is initialised., returned: always, type: bool}
nodes:
  description: State of each node. Its role is active, standby, sealed, uninitialised or unreachable.
  returned: always
  type: list
  elements: dict
  sample: [{name: vault-infn, role: active, initialized: true, sealed: false, version: 2.7.2, problem: ""}]
fingerprints: {description: Fingerprint of each operator's primary key., returned: always, type: dict}
failures: {description: What must be corrected first., returned: on failure, type: list, elements: str}
"""
