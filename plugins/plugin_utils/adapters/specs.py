"""Options that several actions share, as Ansible argument specs.

`VARIABLES` in operation.py lists the inventory variables that provide their values.
"""

from typing import Any

Spec = dict[str, dict[str, Any]]

CLUSTER: Spec = {
    "members": {"type": "list", "elements": "str"},  # Inventory names. The default is the group vault.
    "ca_file": {"type": "path", "required": True},
    "timeout": {"type": "float", "default": 5.0},  # Seconds for connecting, and for each response.
}
# The old Vault of a migration. A task must give the members, because those of the inventory are the new cluster.
OLD_CLUSTER: Spec = {**CLUSTER, "members": {"type": "list", "elements": "str", "required": True}}
LOGIN: Spec = {"login_role": {"type": "str", "default": "operator"}}
PRODUCT: Spec = {"product": {"type": "str", "choices": ["openbao", "vault"], "required": True}}
# An empty string selects the current user's GnuPG home, with its agent and smart cards.
GNUPG: Spec = {"gnupg_homes": {"type": "list", "elements": "str", "default": [""]}}
KEYS: Spec = {"bundle_file": {"type": "path", "required": True}, **GNUPG}
# The bundle that `initialise` has returned. It is used in check mode, where `bundle_file` is not written.
BUNDLE: Spec = {"bundle": {"type": "str", "default": ""}}
OPERATORS: Spec = {
    "operators": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "pgp_key_file": {"type": "path", "required": True},
            "shares": {"type": "int", "default": 1},
        },
    },
    "threshold": {"type": "int", "required": True},
}
AUTO_UNSEAL: Spec = {
    "auto_unseal": {"type": "bool", "default": False},
    "risk_accepted": {"type": "bool", "default": False},  # Whether a node may hold a threshold of shares.
}
