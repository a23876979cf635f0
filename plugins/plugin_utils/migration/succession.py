"""Replaces old roles and policies with the declared ones. This applies what reconcile/postponed.py has postponed.

It copies what egi.secrets.site has written to the server, and updates the ledger. Each function is idempotent.
"""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ...module_utils.errors import MigrationError, NodeError
from ..api.server import Server
from ..reconcile import ledger, users_path
from ..reconcile.objects import Ident, api_path
from ..reconcile.postponed import NEW

# The server also returns these older names of token_* fields.
_OLDER_FIELDS = ("policies", "ttl", "max_ttl", "period", "num_uses", "bound_cidrs", "local_secret_ids")


def read_role(server: Server, name: str) -> dict[str, Any]:
    """Read a whole role in a form that can be written back. A partial write would reset fields such as `role_type`."""
    found = server.read(api_path(Ident("role", name))) or {}
    return {key: value for key, value in found.items() if value not in (None, "") and key not in _OLDER_FIELDS}


def declared_role(server: Server, managed: ledger.Ledger, name: str) -> dict[str, Any]:
    """Read the inventory's version of a role, which may still be stored as `<name>.new`. Return {} if there is none."""
    names = [each for each in (name + NEW, name) if managed.has(Ident("role", each))]
    return next(filter(None, (read_role(server, each) for each in names)), {})


def replace_roles(server: Server, old: Collection[str], default_roles: Mapping[str, Sequence[str]]) -> list[str]:
    """Rename the declared roles from `<name>.new` to `<name>`, and switch each auth method to its declared default role.

    Args:
        server: the API, with the login of a configurator.
        old: ids of the old objects.
        default_roles: path of an auth method → its old default role, and the declared one.

    Returns:
        The auth methods whose settings egi.secrets.site must still write.
    """
    waiting = _postponed_names(server, "role", old)
    for name in waiting:
        _copy_role(server, name + NEW, name)
    unfinished = {}
    for path, (old_default, declared) in default_roles.items():
        settings = server.read(f"auth/{path}/config") or {}
        if not settings and _is_listed(server, f"{path}/{old_default}"):
            raise MigrationError(f"The settings of auth/{path} could not be read, so its default role is unknown.")
        if (current := settings.get("default_role", declared)) == declared:
            continue
        if not settings.get("oidc_client_id"):
            with suppress(NodeError):
                server.write(f"auth/{path}/config", settings | {"default_role": declared})
                continue
        # Changing the default role needs the OIDC client secret and a connection to the identity provider, so leave it to
        # egi.secrets.site. Until then, store a copy of the new role under the old default role's name.
        unfinished[path] = f"{path}/{current}"
        if current and declared and not ledger.read(server).has(Ident("role", unfinished[path])):
            _copy_role(server, f"{path}/{declared}", unfinished[path])
    for name in waiting:
        if name + NEW not in unfinished.values():
            _remove(server, Ident("role", name + NEW))
    return list(unfinished)


def awaiting_successors(server: Server, old: Collection[str], default_roles: Mapping[str, Sequence[str]]) -> set[str]:
    """Return the ids of the old roles that `replace_roles` replaces, and of their old policies."""
    roles = {*_postponed_names(server, "role", old), *(f"{path}/{name}" for path, (name, _) in default_roles.items())}
    roles = {name for name in roles if f"role:{name}" in old}
    policies = {f"policy:{each}" for name in roles for each in read_role(server, name).get("token_policies", ())}
    return {f"role:{name}" for name in roles} | policies.intersection(old)


def remove_group_policies(server: Server, name: str, policies: Sequence[str]) -> None:
    """Remove the old policies from an adopted group."""
    path = api_path(Ident("group", name))
    if group := server.read(path):
        server.write(path, {"type": group["type"], "policies": sorted(set(group["policies"] or ()) - set(policies))})


def replace_policies(server: Server, old: Collection[str]) -> None:
    """Rename the declared policies from `<name>.new` to `<name>`, which replaces the old policies."""
    for name in _postponed_names(server, "policy", old):
        if new := server.read(api_path(Ident("policy", name + NEW))):
            server.write(api_path(Ident("policy", name)), {"policy": new["policy"]})
        else:
            _require_copied(server, Ident("policy", name + NEW), Ident("policy", name))
        _add_to_ledger(server, Ident("policy", name))
        for role_name in sorted(ledger.read(server).managed["role"]):
            role = read_role(server, role_name)
            if not role and _is_listed(server, role_name):
                raise MigrationError(f"role:{role_name} could not be read, and may still need policy:{name}{NEW}.")
            if name + NEW in role.get("token_policies", ()):
                role["token_policies"] = sorted({*role["token_policies"], name} - {name + NEW})
                server.write(api_path(Ident("role", role_name)), role)
        _remove(server, Ident("policy", name + NEW))


def _is_listed(server: Server, role: str) -> bool:
    path, _, name = role.rpartition("/")
    return name in server.names(f"auth/{path}/role")


def _postponed_names(server: Server, kind: str, old: Collection[str]) -> list[str]:
    names = (name.removesuffix(NEW) for name in ledger.read(server).managed[kind] if name.endswith(NEW))
    return sorted(name for name in names if f"{kind}:{name}" in old)


def _copy_role(server: Server, source: str, target: str) -> None:
    """Overwrite a role with one request, so that the old role still works if the request fails."""
    if role := read_role(server, source):
        emptied = {key: type(value)() for key, value in read_role(server, target).items()}
        server.write(api_path(Ident("role", target)), emptied | role)
        _add_to_ledger(server, Ident("role", target))
    else:
        _require_copied(server, Ident("role", source), Ident("role", target))


def _require_copied(server: Server, source: Ident, target: Ident) -> None:
    """Fail if a declared object is missing, unless an interrupted run has deleted it after copying it."""
    managed = ledger.read(server)
    if managed.has(source) and not managed.has(target):
        raise MigrationError(f"The declared {source} does not exist. Run egi.secrets.site to create it.")


def _add_to_ledger(server: Server, ident: Ident) -> None:
    stored = ledger.read(server)
    ledger.write(server, stored, stored.managed | {ident.kind: stored.managed[ident.kind] | {ident.name}}, stored.hashes)


def _remove(server: Server, ident: Ident) -> None:
    users_path.use_declared_name(server, ident)
    server.delete(api_path(ident))
    stored = ledger.read(server)
    ledger.write(server, stored, stored.managed | {ident.kind: stored.managed[ident.kind] - {ident.name}}, stored.hashes)
