"""The service that the test of a release configures: the collection's own policies, and nothing of the inventory."""

from typing import Any

from ...module_utils.products import Product
from ..api.login import OPERATORS_AUTH

DOMAIN = "release-test.invalid"  # of all subjects
CLAIM = "entitlements"  # the entitlement of each VO is its name
# The name of the first VO begins with that of the second, because a policy matches beginnings.
VO, OTHER_VO, READ_ONLY_VO = "vo.test.one", "vo.test", "vo.read"

# The fields that roles/vault_config/vars/main/roles.yml sets, so that a second run compares them too.
_LOGIN = {
    "role_type": "jwt",
    "user_claim": "sub",
    "bound_claims_type": "glob",
    "bound_claims": {"sub": [f"*@{DOMAIN}"]},
    "clock_skew_leeway": 10,
    "expiration_leeway": -1,
    "not_before_leeway": -1,
    "token_ttl": "1h",
    "token_max_ttl": "768h",
}


def declared(product: Product) -> dict[str, Any]:
    """Return the option `declared` of the operation `configure`, without its defaults and the settings of auth/jwt."""
    personal = ["personal", *(["egi-secrets-browse"] if product.filters_lists else [])]
    roles = {"personal": personal, "operator": ["operator"], "configurator": ["configurator"]}
    account = {"name": "account", "subject": f"account@{DOMAIN}", "vos": [{"name": VO, "access": "write"}]}
    return {
        "mounts": [
            {"path": "secrets", "type": "kv", "options": {"version": "1"}, "tune": {"default_lease_ttl": "5m"}},
            {"path": "operations", "type": "kv", "options": {"version": "2"}},
        ],
        "auth": [
            {"path": OPERATORS_AUTH, "type": "jwt"},
            {"path": "approle", "type": "approle", "tune": {"user_lockout_config": {"lockout_disable": True}}},
        ],
        "policies": [
            *({"name": name, "file": f"{name}.hcl"} for name in ("default", "configurator", *personal)),
            {"name": "operator", "file": "operator.hcl", "variables": dict(product.operator_api)},
        ],
        "roles": [
            {"auth": OPERATORS_AUTH, "name": name, "settings": _LOGIN | {"token_policies": policies}}
            for name, policies in roles.items()
        ],
        "services": [{"name": name, "addresses": ["127.0.0.1"]} for name in ("backup", "monitoring", "checker")],
        # Both add rules to the login of every user, which must open nothing of the other users.
        "older_folders": True,
        "service_accounts": [account],
        "vos": [
            {"name": name, "entitlement": name, "members": "read" if name == READ_ONLY_VO else "write"}
            for name in (VO, OTHER_VO, READ_ONLY_VO)
        ],
        "vo_template": {
            "folder": "secrets/vos",
            "cli_auth": OPERATORS_AUTH,
            "claim": CLAIM,
            "read_policy": "vo-read.hcl",
            "write_policy": "vo-write.hcl",
            "role_policies": personal,
            "role_settings": _LOGIN,
        },
    }
