"""The content of a Vault that somebody has set up without this project. Its roles and policies are invented."""

from __future__ import annotations

import json
import secrets
import time
from concurrent.futures import ThreadPoolExecutor

VO = "vo.access.egi.eu"
ENTITLEMENT = f"urn:mace:egi.eu:group:{VO}:role=member#aai.egi.eu"
ALL = '["create", "read", "update", "delete", "list"]'


def fill(api, login_settings, audit_file, count):
    """Configure an empty server. Return path → value of its secrets.

    Args:
        api: takes method, path and body, and returns the answer. It has a root token.
        login_settings: of the JWT login.
        audit_file: path on the servers.
        count: number of secrets.
    """
    api("POST", "sys/mounts/secrets", {"type": "kv"})
    api("POST", "sys/mounts/team", {"type": "kv-v2"})
    stored = {f"secrets/users/user{number % 200}@egi.eu/s{number}": secrets.token_hex(16) for number in range(count - 2)}
    stored |= {
        f"secrets/vos/{VO}/shared": secrets.token_hex(16),
        "secrets/users/guest@example.org/a b": secrets.token_hex(16),
    }
    with ThreadPoolExecutor(32) as pool:
        list(pool.map(lambda path: api("POST", path, {"value": stored[path]}), stored))
    time.sleep(1)  # team/ converts itself to version 2
    api("POST", "team/data/dns", {"data": {"value": "first"}})

    api("POST", "sys/auth/jwt", {"type": "jwt"})
    api("POST", "sys/auth/oidc", {"type": "oidc"})
    api("POST", "sys/auth/userpass", {"type": "userpass"})
    accessors = {path: each["accessor"] for path, each in api("GET", "sys/auth", None)["data"].items()}
    own = f"secrets/users/{{{{identity.entity.aliases.{accessors['jwt/']}.name}}}}/*"
    policies = {
        "user": f'path "{own}" {{ capabilities = {ALL} }}\npath "auth/token/create" {{ capabilities = ["update"] }}',
        "personal": f'path "{own.replace("users/", "")}" {{ capabilities = {ALL} }}',  # the name of a declared policy
        "vo-members": f'path "secrets/vos/{VO}/*" {{ capabilities = {ALL} }}',
        "job": json.dumps({"path": {"team/data/*": {"capabilities": ["read"], "denied_parameters": {"version": ["9"]}}}}),
    }
    for name, text in policies.items():
        api("POST", f"sys/policies/acl/{name}", {"policy": text})
    api("POST", "auth/jwt/config", login_settings | {"default_role": "anybody"})
    permissive = {"role_type": "jwt", "user_claim": "sub", "bound_claims_type": "glob", "bound_claims": {"sub": "*"}}
    permissive |= {"token_policies": ["user"], "token_ttl": "12h"}
    api("POST", "auth/jwt/role/anybody", permissive)
    api("POST", "auth/jwt/role/demo", permissive | {"token_policies": ["personal"]})
    api(
        "POST",
        "auth/jwt/role/member",
        permissive | {"groups_claim": "entitlements", "bound_claims": {"azp": ["entitlements-in-token", "portal"]}},
    )
    for name, login in (("members", "jwt/"), ("web-members", "oidc/")):
        group = api("POST", "identity/group", {"name": name, "type": "external", "policies": ["vo-members"]})["data"]["id"]
        api("POST", "identity/group-alias", {"name": ENTITLEMENT, "mount_accessor": accessors[login], "canonical_id": group})
    api("POST", "auth/token/roles/jobs", {"allowed_policies": ["job"]})
    api("POST", "sys/quotas/rate-limit/global", {"rate": 5000})
    api("POST", "sys/audit/file", {"type": "file", "options": {"file_path": audit_file}})
    return stored
