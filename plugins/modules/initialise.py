# Copyright: EGI Foundation and contributors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the operation in plugins/action."""

from __future__ import annotations

DOCUMENTATION = r"""
module: initialise
version_added: 1.0.0
short_description: Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle
description:
  - If no node is initialised and no copy of an unseal bundle exists, the task initialises the first node. Every share and
    the first root token are encrypted to an operator's PGP key. The bundle is written on the controller before the task
    returns.
  - If the cluster is already initialised, the task compares all copies of the bundle, and replaces a missing or older copy
    on the controller. If the copies have different keys, the nodes with data decide, and the replaced keys are archived.
  - The controller's copy gets keys that do not follow from its own by rekeys only after a server has accepted them.
  - The nodes' copies keep their keys until then too, unless O(bundle_id) and O(for_unseal) are set and all nodes are sealed.
  - It refuses any action that would lose or mix up keys, and says what to do.
options:
  cluster_name: {description: Name of the cluster in the bundle., type: str, required: true}
  root_token_operator: {description: The operator whom the first root token is encrypted to., type: str, required: true}
  node_bundles:
    description: Content of each node's copy of the bundle. Empty if the node has none.
    type: dict
    default: {}
  in_rekey:
    description: This run does a rekey, so refuse a retired PGP key, and do not warn that the inventory requires a rekey.
    type: bool
    default: false
    version_added: 1.4.0
  allowed_retired_keys:
    description: Fingerprints of the retired PGP keys that the rekey may give shares to.
    type: list
    elements: str
    default: []
  for_unseal:
    description:
      - If the keys in O(bundle_file) cannot be archived, keep that file and only warn. You must then pass RV(bundle) to
        M(egi.secrets.unseal), with C(use_bundle).
    type: bool
    default: false
    version_added: 1.5.0
  bundle_id:
    description: ID of the keys to use, or its beginning. They can be in any copy, or in an archive beside O(bundle_file).
    type: str
    default: ""
    version_added: 1.6.0
  accepted_by:
    description: The nodes that have accepted these keys, as M(egi.secrets.unseal) has returned them.
    type: list
    elements: str
    default: []
    version_added: 1.6.0
extends_documentation_fragment:
  - egi.secrets.operation
  - egi.secrets.operation.keys
  - egi.secrets.operation.operators
  - egi.secrets.operation.nodes
attributes:
  check_mode: {description: Runs with C(--check)., support: full}
"""

EXAMPLES = r"""
- name: Compare the copies of the unseal bundle, or initialise a new cluster
  egi.secrets.initialise:
    cluster_name: egi-secrets
    root_token_operator: alice
    node_bundles: {vault-iisas: ""}
  run_once: true
"""

RETURN = r"""
bundle:
  description:
    - The unseal bundle as JSON, which you must store on every node. It contains no secret in clear text. In check mode, it
      is empty if no bundle exists yet.
    - It is also returned if the task fails to write it, because the result is then the only copy.
  returned: always
  type: str
archives:
  description: For each node, the names and contents of the files to store beside its copy before you replace that copy.
  returned: success
  type: dict
  version_added: 1.5.0
unproven:
  description: Whether a copy with other keys stays until a server has accepted RV(bundle).
  returned: success
  type: bool
  version_added: 1.6.0
keep_on_nodes: {description: Whether the nodes' copies must stay., returned: success, type: bool, version_added: 1.6.0}
bundle_id: {description: SHA-256 of threshold and shares., returned: always, type: str}
root_token:
  description: Whom the first root token is encrypted to, and whether it is C(valid), C(revoked), or C(none) yet.
  returned: always
  type: dict
  sample: {operator: alice, fingerprint: 3F8E…, state: valid, revoked_at: null}
initialised: {description: The node that this task has initialised. Empty if there is none., returned: always, type: str}
messages: {description: What was done., returned: always, type: list, elements: str}
"""
