"""Reads the old service's configuration and lists its contents before a migration. Changes nothing, and reads no secret.

It runs on the controller against the old service, or on a new node against a restored snapshot. The result is
JSON-serialisable.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Protocol, TypeVar

from ...common import extra_slashes

BUILT_IN = ("system", "identity", "cubbyhole", "token", "agent_registry")
_BUILT_IN_POLICIES = ("root", "default-ceiling", "control-group")
_ROLE_FIELDS = (
    "bound_claims",
    "bound_audiences",
    "user_claim",
    "groups_claim",
    "token_policies",
    "token_no_default_policy",
    "role_type",
)
_AUTH_TYPES_WITH_ROLES = ("jwt", "oidc", "approle")
_MAX_TTL = 32 * 24 * 3600  # seconds; the default of max_lease_ttl, which the new servers use unless the inventory sets it
_LEASE_DELAY = 60  # seconds of tolerance, because a token's lease begins slightly after the token is created

Item = TypeVar("Item")
Result = TypeVar("Result")


class Reader(Protocol):
    """The interface of an authenticated API client."""

    def read(self, path: str) -> dict[str, Any] | None:
        """Read an API path, and return the response's `data`; None if the path does not exist."""

    def names(self, path: str) -> list[str]:
        """Return the names below a path."""

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> dict[str, Any] | None:
        """Send a request, and return the response."""

    def each(self, items: Sequence[Item], call: Callable[[Item], Result]) -> list[Result]:
        """Return the results of `call` for all items."""


def is_locker(token: Mapping[str, Any]) -> bool:
    """Return whether a token is a locker: a child token that has only the policy `default`."""
    return token.get("policies") == ["default"] and str(token.get("path")).startswith("auth/token/create")


def mounts(server: Reader) -> dict[str, dict[str, Any]]:
    """Return path → `type`, `version` and `uuid` of each secrets engine."""
    return {
        path.rstrip("/"): {
            "type": {"generic": "kv"}.get(entry["type"], entry["type"]),
            "version": str((entry.get("options") or {}).get("version") or 1),
            "uuid": entry["uuid"],
        }
        for path, entry in (server.read("sys/mounts") or {}).items()
    }


def _policy_text(server: Reader, name: str) -> str:
    return (server.read(f"sys/policies/acl/{name}") or {}).get("policy") or ""


def configuration(server: Reader, policy_text: Callable[[Reader, str], str] = _policy_text) -> dict[str, Any]:
    """Return the `mounts`, `auth` methods, `roles`, `token_roles`, `policies`, `groups` and `quotas`."""
    methods = {path.rstrip("/"): entry for path, entry in (server.read("sys/auth") or {}).items()}
    paths = {entry["accessor"]: path for path, entry in methods.items()}
    auth = {path: {"type": entry["type"]} for path, entry in methods.items() if entry["type"] not in BUILT_IN}
    roles = {}
    for path, method in auth.items():
        if method["type"] in ("jwt", "oidc"):
            settings = server.read(f"auth/{path}/config") or {}
            method["issuer"] = settings.get("oidc_discovery_url") or settings.get("bound_issuer") or ""
            method["default_role"] = settings.get("default_role") or ""
            method["client"] = settings.get("oidc_client_id") or ""
        for name in server.names(f"auth/{path}/role") if method["type"] in _AUTH_TYPES_WITH_ROLES else ():
            role = server.read(f"auth/{path}/role/{name}") or {}
            roles[f"{path}/{name}"] = {field: role.get(field) for field in _ROLE_FIELDS}
    names = [name for name in server.names("sys/policies/acl") if name not in _BUILT_IN_POLICIES]
    texts = server.each(names, lambda name: policy_text(server, name))
    groups = server.each(server.names("identity/group/id"), lambda key: server.read(f"identity/group/id/{key}") or {})
    return {
        "mounts": mounts(server),
        "auth": auth,
        "roles": roles,
        "token_roles": server.names("auth/token/roles"),
        "policies": dict(zip(names, texts, strict=True)),
        "groups": {
            group["name"]: {
                "id": group["id"],
                "policies": group.get("policies") or [],
                "auth": paths.get((group.get("alias") or {}).get("mount_accessor"), ""),
                "alias": (group.get("alias") or {}).get("name") or "",
            }
            for group in groups
        },
        "quotas": server.names("sys/quotas/rate-limit"),
    }


def content(server: Reader, config: Mapping[str, Any], tokens: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Summarise a server's contents: counts of secrets and tokens, secret paths, users, VO folders, and mounts with leases.

    Args:
        server: the API.
        config: result of `configuration`.
        tokens: all valid tokens.
    """
    stores = {path: mount for path, mount in config["mounts"].items() if mount["type"] == "kv"}
    methods = server.read("sys/auth") or {}
    login_accessors = {entry["accessor"] for entry in methods.values() if entry["type"] in ("jwt", "oidc")}
    aliases: Mapping[str, Any] = {}
    if server.names("identity/entity-alias/id"):
        aliases = (server.request("LIST", "identity/entity-alias/id") or {})["data"]["key_info"]
    folders = {
        kind: [name.rstrip("/") for name in server.names(f"secrets/{kind}/") if name.endswith("/")]
        for kind in ("users", "vos")
    }
    paths = {path: secret_paths(server, path, mount["version"]) for path, mount in stores.items()}
    long_lived = [token for token in tokens if "root" not in token["policies"] and _lifetime(token) > _MAX_TTL]
    return {
        "secrets": {mount: len(in_mount) for mount, in_mount in paths.items()},
        "paths": sorted(path for in_mount in paths.values() for path in in_mount),
        "tokens": {
            "all": len(tokens),
            "root": sum("root" in token["policies"] for token in tokens),
            "lockers": sum(map(is_locker, tokens)),
            "only_default": sum(token["policies"] == ["default"] and not is_locker(token) for token in tokens),
            "long_lived": len(long_lived),
            "shortened": sum(
                bool(token["renewable"]) and _lifetime(token) > _max_ttl(token, methods) for token in long_lived
            ),
        },
        "subjects": sorted(
            {*folders["users"], *(a["name"] for a in aliases.values() if a["mount_accessor"] in login_accessors)}
        ),
        "vo_folders": folders["vos"],
        "leases": lease_mounts(server),
    }


def lease_mounts(server: Reader) -> list[str]:
    """Return the secrets engines that have leases."""
    return [name for name in server.names("sys/leases/lookup/") if name not in ("auth/", "sys/")]


def _lifetime(token: Mapping[str, Any]) -> float:
    """Return the lifetime that a token needs, in seconds: its period, or else the time from its creation to its expiry."""
    if token.get("period") or not token.get("expire_time"):
        return float(token.get("period") or 0)
    seconds = dt.datetime.fromisoformat(token["expire_time"]).timestamp() - int(token["creation_time"])
    return seconds - _LEASE_DELAY


def _max_ttl(token: Mapping[str, Any], methods: Mapping[str, Any]) -> int:
    """Return a token's maximum TTL on the new servers. Its auth method's limit is migrated, but a server-wide one is not."""
    tuned = (
        method["config"]["max_lease_ttl"] for path, method in methods.items() if token["path"].startswith(f"auth/{path}")
    )
    return next(tuned, 0) or _MAX_TTL


def secret_paths(server: Reader, mount: str, version: str) -> list[str]:
    """Return the API path for reading each secret in a KV mount."""
    root, data = (f"{mount}/", f"{mount}/") if version == "1" else (f"{mount}/metadata/", f"{mount}/data/")

    def reachable_names(folder: str) -> list[str]:
        names = server.names(folder)
        hidden = extra_slashes.hides_secrets(folder, names, server.names)
        return [name for name in names if not (hidden and name == extra_slashes.SUBFOLDER)]

    secrets, folders = [], [root]
    while folders:
        listed = zip(folders, server.each(folders, reachable_names), strict=True)
        paths = [folder + name for folder, names in listed for name in names]
        folders = [path for path in paths if path.endswith("/")]
        secrets += [data + path.removeprefix(root) for path in paths if not path.endswith("/")]
    return secrets
