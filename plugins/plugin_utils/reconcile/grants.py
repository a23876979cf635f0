"""Finds permissions that were granted outside the inventory.

A token gets policies from the role that it logged in with, from its entity, and from the entity's groups. Other
administrators may create such objects for their own mounts, so an object is reported only if it gives access to a path of
this service.
"""

import json
import re
import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from ...module_utils.common import operations
from ..api.server import Server
from .objects import DeclaredObject, Ident

Json = Mapping[str, Any]

_SYSTEM_MOUNTS = ("sys", "auth", "identity")
_HARMLESS = re.compile(r"(auth/token|sys)/\w+-self|sys/(internal/ui|wrapping|tools)/.*|sys/(renew|leases/(renew|lookup))")
# The endpoints below `auth/<path>/` whose entries assign policies, in the servers' built-in auth methods.
LOGIN_LISTS = ("role", "users", "groups", "certs")


@dataclass(frozen=True, order=True)
class Grant:
    """A permission that the inventory does not declare.

    Attributes:
        ident: such as `entity:<id>`, for vault_config_accepted_grants.
        what: a description of the permission.
        path: the object in the API.
        remedy: how to remove the permission. The default advice is to delete the object.
    """

    ident: str
    what: str
    path: str
    remedy: str = ""

    def __str__(self) -> str:
        remedy = self.remedy or f"To remove it: bao delete {self.path}"
        return f"{self.ident} is not in the inventory, and {self.what}. {remedy}."


def find(
    server: Server, declared: Iterable[DeclaredObject], entities: Mapping[str, Json], removed: Iterable[Ident]
) -> list[Grant]:
    """Return the permissions that the inventory does not declare.

    Args:
        server: the API, with an operator's login.
        declared: the declared objects.
        entities: id → entity, of those to look at.
        removed: objects that the plan removes. They are skipped, because the plan already reports them.
    """
    objects = {each.ident: each for each in declared}
    mounts = {ident.name for ident in objects if ident.kind == "mount"}

    @cache
    def gives_access(policy: str) -> bool:
        if policy == "root" or Ident("policy", policy) in objects:
            return policy != "default"
        return grants_service_access(str((server.read(f"sys/policies/acl/{policy}") or {}).get("policy", "")), mounts)

    @cache
    def declared_group(group_id: str) -> DeclaredObject | None:
        return objects.get(Ident("group", (server.read(f"identity/group/id/{group_id}") or {}).get("name", "")))

    # With these auth methods, a token inherits the groups of its entity, regardless of the role's policies.
    with_groups = {
        each.content.get("auth") for ident, each in objects.items() if ident.kind == "group" and each.content["policies"]
    }
    grants = []
    for ident, path, content in _undeclared(server, objects):
        assigned = {
            name for field in ("policies", "token_policies", "allowed_policies") for name in content.get(field) or ()
        }
        if policies := sorted(filter(gives_access, assigned)):
            grants.append(Grant(ident, f"gives the policy {', '.join(policies)}", path))
        elif content.get("allowed_policies_glob") or content.get("allowed_entity_aliases"):
            grants.append(Grant(ident, "can create tokens with other policies or entities", path))
        elif ident.startswith("role:") and ident[5:].rpartition("/")[0] in with_groups:
            grants.append(Grant(ident, "logs users in with the groups of their VOs", path))
    for entity_id, entity in entities.items():
        ident, path, aliases = f"entity:{entity_id}", f"identity/entity/id/{entity_id}", entity.get("aliases") or []
        names = (
            ", ".join(f"{each['name']} at {each.get('mount_path', 'a removed auth method')}" for each in aliases)
            or "nobody yet"
        )
        if entity.get("disabled"):
            continue
        delete = f"To remove it, together with the user's tokens and lockers: bao delete {path}"
        if policies := sorted(filter(gives_access, entity.get("policies") or ())):
            remedy = _policy_removal(path, set(entity["policies"]) - set(policies))
            grants.append(Grant(ident, f"gives the policy {', '.join(policies)} to {names}", path, remedy))
        elif aliases[1:] and any(Ident("auth", each.get("mount_path", "")[5:-1]) in objects for each in aliases):
            grants.append(Grant(ident, f"gives each of these logins the permissions of the others: {names}", path, delete))
        elif groups := _suspicious_groups(entity, filter(None, map(declared_group, entity.get("group_ids") or ()))):
            grants.append(
                Grant(ident, f"keeps the group {', '.join(groups)} of another auth method for {names}", path, delete)
            )
    old = _old_objects(server) | set(map(str, removed))
    old_methods = tuple(f"auth/{each.removeprefix('auth:')}/" for each in old if each.startswith("auth:"))
    return sorted(each for each in grants if each.ident not in old and not each.path.startswith(old_methods))


def _policy_removal(path: str, kept: Collection[str]) -> str:
    """Return the command that removes policies from an entity. Keeping any of its policies requires a root token."""
    login = ", with a root token because the entity keeps other policies" if kept else ""
    return f"To remove the policy{login}: bao write {path} policies={shlex.quote(','.join(sorted(kept)))}"


def grants_service_access(policy: str, mounts: Collection[str]) -> bool:
    """Return whether a policy has a rule for one of these mounts, or for the server's configuration. Pure function."""
    # Find the path of each policy rule. In both HCL and JSON, it is a quoted string before a block.
    for path in re.findall(r'"/?([^"]*)"\s*[:=]?\s*[{\[]', policy):
        fixed = re.split(r"[*+{]", path)[0]
        is_pattern = fixed != path
        for area in (f"{each}/" for each in (*mounts, *_SYSTEM_MOUNTS)):
            if (fixed.startswith(area) or (is_pattern and area.startswith(fixed))) and not _HARMLESS.fullmatch(path):
                return True
    return False


def _suspicious_groups(entity: Json, groups: Iterable[DeclaredObject]) -> list[str]:
    """Return the external groups that an entity may belong to only because of another user's login.

    The server updates a membership only at a login through the group's auth method. So the membership survives when entities
    are merged, or when the entity's alias for that auth method is deleted.
    """
    logins = {each.get("mount_path") for each in entity.get("aliases") or ()}
    merged = entity.get("merged_entity_ids")
    external = [each for each in groups if "auth" in each.content]
    return sorted(each.ident.name for each in external if merged or f"auth/{each.content['auth']}/" not in logins)


def _undeclared(server: Server, declared: Collection[Ident]) -> Iterator[tuple[str, str, Json]]:
    """Yield id, path and content of each undeclared group, token role, and role or user of an auth method."""
    lists = {"identity/group/name": "group:", "auth/token/roles": "token-role:"}
    for path, method in (server.read("sys/auth") or {}).items():
        if isinstance(method, dict) and method["type"] != "token":
            kinds = ("role",) if method["type"] in ("jwt", "oidc", "approle") else LOGIN_LISTS
            lists |= {f"auth/{path}{kind}": f"role:{path}" if kind == "role" else f"{kind}:{path}" for kind in kinds}
    declared_ids = set(map(str, declared))
    listed = zip(lists.items(), server.each(list(lists), server.names), strict=True)
    found = [(prefix + name, f"{path}/{name}") for (path, prefix), names in listed for name in names]
    found = [each for each in found if each[0] not in declared_ids]
    for (ident, path), content in zip(found, server.each(found, lambda each: server.read(each[1]) or {}), strict=True):
        yield ident, path, content


def _old_objects(server: Server) -> set[str]:
    """Return the objects that a migration keeps temporarily. The status lists them as legacy access."""
    stored = (server.read(operations.MIGRATION.data()) or {}).get("data") or {}
    return set(json.loads(stored.get("record") or "{}").get("objects", ()))
