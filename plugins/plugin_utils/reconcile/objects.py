"""Kinds of configuration objects, and their API paths."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .fields import Table

# In the order in which objects are created: they refer only to earlier kinds. They are removed in reverse order.
INNER = ("key", "object", "certs")  # the key `objects` of mounts and auth methods: see engines/
KINDS = ("mount", "auth", "policy", "config", "role", *INNER, "group", "quota")
LOGINS = ("role", "certs")  # these give policies to whoever logs in with them
_API_PATHS = {
    "mount": "sys/mounts/{}",
    "auth": "sys/auth/{}",
    "policy": "sys/policies/acl/{}",
    "config": "auth/{}/config",
    "key": "{}",
    "object": "{}",
    "group": "identity/group/name/{}",
    "quota": "sys/quotas/rate-limit/{}",
}
# Objects of these kinds contain users' data or logins, so they are removed only if vault_config_remove names them.
KEPT_KINDS = ("mount", "auth", "config")
MOUNTED = ("mount", "auth")
_VARIABLES = {
    "mount": "vault_config_mounts",
    "auth": "vault_config_auth_methods",
    "config": "vault_config_auth_methods",
    "role": "vault_config_roles",
    "key": "vault_config_mounts",
    "object": "vault_config_mounts",
    "certs": "vault_config_auth_methods",
    "quota": "vault_config_quotas",
}


@dataclass(frozen=True, order=True)
class Ident:
    """Kind and name of an object.

    Attributes:
        kind: one of `KINDS`.
        name: unique within the kind. For `LOGINS`, `<auth path>/<name>`. For a key or an object, its API path.
    """

    kind: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind}:{self.name}"

    @property
    def auth(self) -> str:
        """The path of the auth method that a login or a config belongs to; empty for other kinds."""
        return self.name.rpartition("/")[0] if self.kind in LOGINS else self.name if self.kind == "config" else ""


@dataclass(frozen=True)
class DeclaredObject:
    """An object that the inventory declares.

    Attributes:
        ident: its kind and name.
        content: its fields. A policy has `policy`, its text; a group has `policies`, `auth` and `alias`.
            An internal group has `type` and `policies`.
        secrets: fields that the server does not return.
        access: whether operators need it to log in.
        exact: whether known fields that are not declared are reset to their defaults.
        fields: the known fields of its kind.
        implicit: the inventory declares only its mount. The ledger does not list it.
    """

    ident: Ident
    content: Mapping[str, Any]
    secrets: Mapping[str, str] = field(default_factory=dict, repr=False)
    access: bool = False
    exact: bool = False
    fields: Table = field(default_factory=dict, repr=False)
    implicit: bool = False


def api_path(ident: Ident) -> str:
    """Return the path below /v1/ at which the object is read, written and deleted."""
    if ident.kind in LOGINS:
        auth, _, role = ident.name.rpartition("/")  # an auth path can contain slashes, a role name cannot
        return f"auth/{auth}/{ident.kind}/{role}"
    return _API_PATHS[ident.kind].format(ident.name)


def about(ident: Ident, problem: str) -> str:
    """Return a message that names an object and the variable in which operators declare such objects."""
    return f"{ident} ({_VARIABLES[ident.kind]}): {problem}"


def policies_of(content: Mapping[str, Any]) -> set[str]:
    """Return the policies that a normalised or live role or group assigns."""
    return {*(content.get("token_policies") or ()), *(content.get("policies") or ())}


def quota_target(settings: Mapping[str, Any]) -> tuple[str, str]:
    """Return the path and the role that a rate limit applies to."""
    return str(settings.get("path") or "").strip("/"), str(settings.get("role") or "")
