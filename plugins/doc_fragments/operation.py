"""Options that several operations on the cluster share."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of shared options. plugins/plugin_utils/operation.py validates arguments with it."""

    DOCUMENTATION = r"""
options:
  members:
    description: Inventory names of the cluster's members. Default is the variable C(vault_cluster_hosts), or the group
      C(vault).
    type: list
    elements: str
  ca_file:
    description: PEM file on the controller with the CA of the members' certificates. Default is C(vault_cluster_ca_file).
    type: path
    required: true
  timeout:
    description: >-
      Timeout in seconds for connecting and for each response. C(vault_cluster_request_timeout) changes the default.
    type: float
    default: 5.0
notes:
  - Runs on the controller, once. Set C(run_once) and nothing else; no host is contacted over SSH.
  - Logs in with the environment variable C(VAULT_TOKEN), or with an access token of EGI Check-in in C(OIDC_ACCESS_TOKEN).
    If an access token is needed and none is given, asks oidc-agent for one of the account in C(OIDC_AGENT_ACCOUNT).
  - Fails if no member answers, no node is active where one is needed, or the login is refused. The message says what to do.
attributes:
  diff_mode: {description: Shows changes with C(--diff)., support: full}
author: EGI Cloud secret management
"""

    LOGIN = r"""
options:
  login_role: {description: Role to log in with., type: str, default: operator}
"""

    KEYS = r"""
options:
  bundle_file:
    description: The controller's copy of the unseal bundle, which holds only PGP ciphertext. Default is
      C(vault_cluster_bundle_file).
    type: path
    required: true
  gnupg_homes:
    description:
      - GnuPG home directories with the operator's secret keys. An empty string selects the current user's directory, with
        its agent and smart cards.
      - The agent's pinentry asks for a passphrase or PIN. In a terminal, it needs C(export GPG_TTY=$(tty)).
      - C(vault_cluster_gnupg_homes) changes the default.
    type: list
    elements: str
    default: [""]
"""

    BUNDLE = r"""
options:
  bundle:
    description:
      - The bundle as M(egi.secrets.initialise) returned it. It is used in check mode, where O(bundle_file) is not written.
    type: str
    default: ""
"""

    OPERATORS = r"""
options:
  operators:
    description: The operators who hold key shares. Default is C(vault_cluster_operators).
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Name of the operator., type: str, required: true}
      pgp_key_file:
        description: File on the controller that contains only this operator's PGP public key.
        type: path
        required: true
      shares: {description: Number of shares that this operator holds., type: int, default: 1}
  threshold:
    description: Number of shares that are required to unseal a node. The default is C(vault_cluster_threshold).
    type: int
    required: true
"""

    NODES = r"""
options:
  auto_unseal:
    description: Whether the nodes hold shares too, and unseal themselves. C(auto_unseal_enabled) changes the default.
    type: bool
    default: false
  risk_accepted:
    description: Whether a node may hold a threshold of shares. C(auto_unseal_risk_accepted) changes the default.
    type: bool
    default: false
"""

    PRODUCT = r"""
options:
  product:
    description: The product that the nodes run. Default is C(vault_product).
    type: str
    choices: [openbao, vault]
    required: true
"""
