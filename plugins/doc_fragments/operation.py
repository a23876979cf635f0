"""Options that several operations on the cluster share."""


class ModuleDocFragment:
    """Documentation of the options in plugins/plugin_utils/adapters/shared_options.py."""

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
      - The content of the unseal bundle. It is used in check mode, where O(bundle_file) is not written.
    type: str
    default: ""
"""

    PRODUCT = r"""
options:
  product:
    description: The product that the nodes run. Default is C(vault_product).
    type: str
    choices: [openbao, vault]
    required: true
"""
