"""The content of a Vault that somebody has set up without this project. Its roles and policies are invented."""

import hashlib
import json
import secrets
import time
from concurrent.futures import ThreadPoolExecutor

VO = "vo.access.egi.eu"
ENTITLEMENT = f"urn:mace:egi.eu:group:{VO}:role=member#aai.egi.eu"
ALL = '["create", "read", "update", "delete", "list"]'
ADMINISTRATOR = "olga@egi.eu"
MANY_KEYS = "secrets/users/user1@egi.eu/many"
LEFTOVER_SECRETS = 3  # the number of secrets that `add_leftovers` writes to secrets/
PLUGIN = b"#!/bin/sh\n"  # the file `unused` in the server's plugin_directory


def fill(api, login_settings, audit_file, count):
    """Configure an empty server. Return path → value of its secrets.

    Args:
        api: takes method, path and body, and returns the response. It has a root token.
        login_settings: the configuration of the JWT auth method.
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
    time.sleep(1)  # wait for the mount team/ to finish its upgrade to KV version 2
    api("POST", "team/data/dns", {"data": {"value": "first"}})

    api("POST", "sys/auth/jwt", {"type": "jwt"})
    api("POST", "sys/auth/oidc", {"type": "oidc"})
    api("POST", "sys/auth/userpass", {"type": "userpass"})
    accessors = {path: each["accessor"] for path, each in api("GET", "sys/auth", None)["data"].items()}
    own = f"secrets/users/{{{{identity.entity.aliases.{accessors['jwt/']}.name}}}}/*"
    policies = {
        "user": f'path "{own}" {{ capabilities = {ALL} }}\npath "auth/token/create" {{ capabilities = ["update"] }}',
        # This name deliberately collides with a policy that the collection declares.
        "personal": f'path "{own.replace("users/", "")}" {{ capabilities = {ALL} }}',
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


def add_leftovers(api):
    """Add the clutter that a Vault accumulates over the years, such as unused auth methods and plugins.

    Return the admin's password, the admin's token, and a token that is valid for a year.

    The server needs `max_lease_ttl = "87600h"`, and a plugin_directory. See `fill` for `api`.
    """
    password, many = secrets.token_hex(16), {f"key{number}": "value" for number in range(1500)}
    method = api("POST", "identity/mfa/method/totp", {"issuer": "old"})["data"]["method_id"]
    entity = api("POST", "identity/entity", {"policies": ["admin"]})["data"]["id"]
    accessor = api("GET", "sys/auth", None)["data"]["jwt/"]["accessor"]
    for path, body in {
        "sys/policies/acl/admin": {"policy": f'path "*" {{ capabilities = {ALL} }}'},
        "identity/entity-alias": {"name": ADMINISTRATOR, "mount_accessor": accessor, "canonical_id": entity},
        "auth/userpass/users/admin": {"password": password, "token_policies": ["admin"]},
        "sys/auth/ldap": {"type": "ldap"},
        "auth/ldap/groups/admins": {"policies": ["admin"]},
        "identity/mfa/login-enforcement/second-factor": {"mfa_method_ids": [method], "auth_method_types": ["ldap"]},
        "sys/plugins/catalog/secret/unused": {"command": "unused", "sha256": hashlib.sha256(PLUGIN).hexdigest()},
        "sys/policies/password/long": {"policy": 'length = 40\nrule "charset" { charset = "abcdef" }'},
        "identity/oidc/key/portal": {},
        "sys/config/auditing/request-headers/X-Portal": {"hmac": False},
        "sys/config/cors": {"allowed_origins": "*"},
        "sys/rotate/config": {"interval": "720h"},
        MANY_KEYS: many,
        "team/data/many": {"data": many},
        "secrets/users/readme": {"text": "One folder for each user"},
        "secrets/vos/readme": {"text": "One folder for each VO"},
    }.items():
        api("POST", path, body)
    return {
        "password": password,
        "admin": api("POST", "auth/userpass/login/admin", {"password": password})["auth"]["client_token"],
        "year": api("POST", "auth/token/create", {"policies": ["job"], "ttl": "8760h"})["auth"]["client_token"],
    }
