"""Records the configuration that the health check of user access (programs/users_path) expects.

This covers the users' logins, policies and rate limits, the CAs of `pki` mounts, and the accessor of each mount. A changed
accessor reveals that a mount was deleted and created again. The record is stored in the cluster, so it still matches the
mounts after a restore.
"""

from collections.abc import Collection, Iterator, Mapping

from ...module_utils.common import operations, shapes
from ...module_utils.node_api.api import packed, unpacked
from ...module_utils.programs.users_path import access
from ...module_utils.programs.users_path.records import EXPECTED, Expected, Login
from ..api.server import Server
from . import budgets
from .declare import Declaration
from .engines.expected import pki_mounts
from .objects import Ident, api_path
from .postponed import NEW, USERS_LOGINS, USERS_POLICIES


def known_mounts(server: Server) -> dict[str, str]:
    """Return the accessor that each mount should have. Call it before a run creates missing mounts."""
    if stored := _stored(server):
        return dict(stored["mounts"])
    # Release 1.2.0 did not record accessors. Mounts are created before policies, so if this policy exists without the mount
    # `secrets`, the mount was deleted.
    is_lost = "secrets" not in _accessors(server) and server.read(f"sys/policies/acl/{budgets.JOB}")
    return {"secrets": "unknown"} if is_lost else {}


def record(
    server: Server, declaration: Declaration, recorded: Mapping[str, str], accepted: str, *, check_mode: bool
) -> tuple[dict[str, str], list[str]]:
    """Store the configuration that the health check of user access should expect. Call it after a run.

    Args:
        server: the API, with a token that may write the ledger.
        declaration: the declared configuration.
        recorded: result of `known_mounts`.
        accepted: accessor of a mount that may take the place of a lost one; or empty.
        check_mode: store nothing.

    Returns:
        The lost mounts (path → accessor of the mount in its place, or empty), and the paths of those that were accepted.
    """
    accessors = _accessors(server)
    paths = [each.ident.name for each in declaration.objects if each.ident.kind == "mount"]
    present = {path: accessors.get(path, "") for path in paths if path != operations.MOUNT}
    changed = {path: accessor for path, accessor in present.items() if (recorded.get(path) or accessor) != accessor}
    lost = {path: accessor for path, accessor in changed.items() if not accessor or accessor != accepted}
    expected: Expected = {
        "mounts": present | {path: recorded[path] for path in lost},
        "policies": [
            each.name for each in declaration.policies if f"policy:{each.name.removesuffix(NEW)}" in USERS_POLICIES
        ],
        "logins": list(probed_logins(declaration)),
    }
    if not check_mode:
        stored = _stored(server)
        expected["applied"] = _read_applied_settings(
            server, declaration, expected["policies"], stored.get("applied") if stored else None
        )
        last = stored.get("pki", {}) if stored else {}
        kept = {path: each for path, each in last.items() if recorded.get(path) == expected["mounts"].get(path)}
        expected["pki"] = pki_mounts(server, declaration.objects, kept)
        if stored != expected:
            server.write(EXPECTED, packed(expected))
    return lost, sorted(changed.keys() - lost.keys())


def stop_expecting(server: Server, removed: Collection[Ident]) -> None:
    """Call this if mounts, auth methods or roles are removed on purpose, so that an unfinished run raises no alarm."""
    if not (removed and (expected := _stored(server))):
        return
    expected["mounts"] = {path: each for path, each in expected["mounts"].items() if Ident("mount", path) not in removed}
    expected["logins"] = [
        login
        for login in expected["logins"]
        if Ident("auth", login["path"]) not in removed and Ident("role", f"{login['path']}/{login['role']}") not in removed
    ]
    server.write(EXPECTED, packed(expected))


def use_declared_name(server: Server, ident: Ident) -> None:
    """Make the health check expect the role or policy `<name>`. Call it before `<name>.new` is deleted."""
    if not (expected := _stored(server)):
        return
    expected["policies"] = [
        name.removesuffix(NEW) if Ident("policy", name) == ident else name for name in expected["policies"]
    ]
    for login in expected["logins"]:
        if Ident("role", f"{login['path']}/{login['role']}") == ident:
            login["role"] = login["role"].removesuffix(NEW)
    server.write(EXPECTED, packed(expected))


def _stored(server: Server) -> Expected | None:
    return shapes.parse_or_none(Expected, unpacked(server.read(EXPECTED) or {}))


def _read_applied_settings(
    server: Server, declaration: Declaration, policies: list[str], before: access.Applied | None
) -> access.Applied:
    """Read the applied policies and rate limits back from the server, which normalises them.

    An undeclared rate limit that blocks users is recorded as expected only if it existed before the first recording, for
    example after a migration. A run does not remove such a limit, so recording it would clear the alarm without a fix.
    """
    texts = {name: found["policy"] for name in policies if (found := server.read(api_path(Ident("policy", name))))}
    limits = access.rate_limits(server.names(access.RATE_LIMITS), server.read)
    declared = {item.ident.name for item in declaration.objects if item.ident.kind == "quota"}
    accepted = before["other_rate_limits"] if before else limits
    return access.Applied(
        policies=access.digests(texts),
        rate_limits={name: limit for name, limit in limits.items() if name in declared},
        other_rate_limits={
            name: limit
            for name, limit in limits.items()
            if name not in declared and (limit == accepted.get(name) or not access.is_blocking(limit))
        },
    )


def _accessors(server: Server) -> dict[str, str]:
    return {path.rstrip("/"): each["accessor"] for path, each in (server.read("sys/mounts") or {}).items()}


def probed_logins(declaration: Declaration) -> Iterator[Login]:
    """Yield how to probe each auth method of users: with its role `personal`, or else with its first role."""
    objects = {each.ident: each.content for each in declaration.objects}
    for path in USERS_LOGINS:
        config = objects.get(Ident("config", path), {})
        roles = [each for each in objects if each.kind == "role" and each.name.rpartition("/")[0] == path]
        if not (roles and config.get("oidc_discovery_url")):
            continue
        ident = next((each for each in roles if each.name.removesuffix(NEW) == f"{path}/personal"), roles[0])
        role = objects[ident]
        oidc_kind = "device" if role.get("callback_mode") == "device" else "browser"
        yield {
            "path": path,
            "kind": "token" if role.get("role_type") == "jwt" else oidc_kind,
            "role": ident.name.rpartition("/")[2],
            "redirect_uri": next(iter(role.get("allowed_redirect_uris") or ()), ""),
            # Check only https URIs. The http URI is just for `vault login`, and Check-in may refuse to register it.
            "web_uris": [uri for uri in role.get("allowed_redirect_uris") or () if uri.startswith("https:")],
            "issuer": config["oidc_discovery_url"],
            "ca": config.get("oidc_discovery_ca_pem") or "",
        }
