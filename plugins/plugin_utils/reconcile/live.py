"""Reads the server's configuration: the names of all objects, and the content of the declared ones."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..api.server import Server
from .declare import BUILT_IN_MOUNTS, BUILT_IN_POLICIES
from .mounts import live_content
from .objects import MOUNTED, DeclaredObject, Ident, api_path

_BUILT_IN_TYPES = (
    "system",
    "identity",
    "cubbyhole",
    "token",
    "ns_system",
    "ns_identity",
    "ns_cubbyhole",
    "ns_token",
    "agent_registry",
)


@dataclass
class Live:
    """The server's configuration.

    Attributes:
        content: fields of the declared objects that exist.
        present: all existing objects, except built-in ones.
        accessors: accessor of each auth method by path.
        group_ids: id of each group that was read, and the id of its alias or "".
    """

    content: dict[Ident, Mapping[str, Any]] = field(default_factory=dict)
    present: set[Ident] = field(default_factory=set)
    accessors: dict[str, str] = field(default_factory=dict)
    group_ids: dict[str, tuple[str, str]] = field(default_factory=dict)

    @property
    def mounted(self) -> dict[Ident, Mapping[str, Any]]:
        """The content of the mounts and auth methods."""
        return {ident: content for ident, content in self.content.items() if ident.kind in MOUNTED}


def read(server: Server, declared: Iterable[DeclaredObject], auth_paths: Iterable[str]) -> Live:
    """Read the server's configuration.

    Args:
        server: the API, with a token that may read the configuration.
        declared: objects whose content is needed. Of others, only the names are read.
        auth_paths: more auth methods whose roles to list: managed ones that are no longer declared.
    """
    live = Live()
    idents = [each.ident for each in declared]
    mounts, methods = server.each(["sys/mounts", "sys/auth"], lambda path: _built_in(server, "GET", path))
    for kind, table in (("mount", mounts), ("auth", methods)):
        for path, entry in table.items():
            if isinstance(entry, dict) and entry.get("type") not in _BUILT_IN_TYPES:
                _add_mount(live, Ident(kind, path.rstrip("/")), entry)
    live.accessors = {path.rstrip("/"): str(entry["accessor"]) for path, entry in methods.items() if isinstance(entry, dict)}
    declared_paths = {ident.name for ident in idents if ident.kind == "auth"}
    _add_names(live, server, sorted(declared_paths | set(auth_paths)))
    live.content |= _policy_texts(server, [ident for ident in idents if ident.kind == "policy" and ident in live.present])
    readable = [ident for ident in idents if _is_readable(ident, live)]
    paths = {accessor: path for path, accessor in live.accessors.items()}
    for ident, found in zip(readable, server.each(readable, lambda ident: server.read(api_path(ident))), strict=True):
        if not found:
            continue
        live.present.add(ident)
        live.content[ident] = _group(live, ident.name, found, paths) if ident.kind == "group" else found
    return live


def _built_in(server: Server, method: str, path: str) -> dict[str, Any]:
    """Read a list that always has built-in entries. HTTP 404 is then an error, and does not mean that it is empty."""
    return (server.request(method, path) or {}).get("data") or {}


def _is_readable(ident: Ident, live: Live) -> bool:
    if ident.kind == "config":
        return Ident("auth", ident.name) in live.present
    return ident.kind in ("role", "group", "quota") and ident in live.present


def _add_mount(live: Live, ident: Ident, entry: Mapping[str, Any]) -> None:
    if ident.name in BUILT_IN_MOUNTS:
        return
    live.present.add(ident)
    live.content[ident] = live_content(entry)


def _add_names(live: Live, server: Server, auth_paths: list[str]) -> None:
    """Add all policies, roles, groups and quotas to `live.present`."""
    existing = [path for path in auth_paths if Ident("auth", path) in live.present]
    lists = [
        ("group", "", "identity/group/name"),
        ("quota", "", "sys/quotas/rate-limit"),
        *(("role", f"{path}/", f"auth/{path}/role") for path in existing),
    ]
    for (kind, prefix, _), names in zip(lists, server.each(lists, lambda each: server.names(each[2])), strict=True):
        live.present |= {Ident(kind, prefix + name) for name in names}
    policies = _built_in(server, "LIST", "sys/policies/acl").get("keys") or ()
    live.present |= {Ident("policy", name) for name in policies if name not in BUILT_IN_POLICIES or name == "default"}


def _policy_texts(server: Server, idents: list[Ident]) -> dict[Ident, dict[str, Any]]:
    """Return the texts of policies, with one request if the server supports it (OpenBao ≥ 2.3)."""
    if not idents:
        return {}
    response = server.request("LIST", "sys/policies/detailed/acl", missing_ok=True)
    found = ((response or {}).get("data") or {}).get("key_info")
    if not isinstance(found, dict):
        contents = server.each(idents, lambda ident: server.read(api_path(ident)) or {})
        found = {ident.name: content for ident, content in zip(idents, contents, strict=True)}
    return {ident: {"policy": str(found[ident.name].get("policy") or "")} for ident in idents if ident.name in found}


def _group(live: Live, name: str, found: Mapping[str, Any], paths: Mapping[str, str]) -> dict[str, Any]:
    alias = found.get("alias") or {}
    live.group_ids[name] = (str(found.get("id") or ""), str(alias.get("id") or ""))
    return {
        "policies": found.get("policies") or [],
        "auth": paths.get(str(alias.get("mount_accessor") or ""), ""),
        "alias": str(alias.get("name") or ""),
        "type": found.get("type"),
        "metadata": found.get("metadata") or {},
    }
