"""Reads the old service with a token. Nothing here changes it."""

import sys
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ...module_utils.errors import MigrationError, RefusedError, SecretsError
from ...module_utils.programs.migration import facts, settings
from ...module_utils.programs.migration.opening import LEFT_OUT
from ...module_utils.snapshots import snapshots
from ..api import accessors
from ..api.api import Api, in_parallel
from ..api.server import FORBIDDEN, Server
from ..api.transport import Secret
from ..recovery.snapshot import draft

TOKEN_VARIABLE = "OLD_VAULT_TOKEN"  # noqa: S105 - its name
_HOSTS_DOWN_VARIABLE = "migration_old_hosts_down"
_CONCURRENCY = 4  # low, because the old service is still in production


def active(apis: list[Api]) -> Api:
    """Return the active node.

    Raises:
        MigrationError: none is active.
    """
    responses = in_parallel(apis, lambda api: api.health())
    for api, health in zip(apis, responses, strict=True):
        if not isinstance(health, SecretsError) and health.role == "active":
            return api
    states = " ".join(
        str(response) if isinstance(response, SecretsError) else f"{api.node.name} is {response.role}."
        for api, response in zip(apis, responses, strict=True)
    )
    raise MigrationError(
        f"No node of the group old_vault is active. {states} The old CA must be in migration_old_ca_file, and this "
        "controller's address in migration_operator_addresses."
    )


def host_problems(apis: Mapping[str, Api], down: Collection[str]) -> list[str]:
    """Return a message for each old host that does not respond, unless it is expected to be down.

    Args:
        apis: the API of each old host, by its inventory name.
        down: the hosts that the cutover skips.

    Raises:
        MigrationError: a host in `down` is not an old host, or still serves users.
    """
    if unknown := sorted(set(down) - apis.keys()):
        raise MigrationError(
            f"{_HOSTS_DOWN_VARIABLE} has {', '.join(unknown)}, which is not in the group old_vault. Remove it there."
        )
    problems = []
    for name, health in zip(apis, in_parallel(list(apis.values()), lambda api: api.health()), strict=True):
        if not isinstance(health, SecretsError):
            if name in down and health.role in ("active", "standby"):
                raise MigrationError(
                    f"{name} serves users, so the cutover must block access to it. Remove it from {_HOSTS_DOWN_VARIABLE}."
                )
        elif name not in down:
            problems.append(
                f"The old host {name} does not respond at {apis[name].node.url}. Repair it. Or make sure that it stays off, "
                f"and add it to {_HOSTS_DOWN_VARIABLE}."
            )
    return problems


@contextmanager
def logged_in(apis: list[Api], token: str) -> Iterator[Server]:
    """Yield the API of the active node.

    Raises:
        MigrationError: there is no token or no active node, or the token lacks a permission.
    """
    if not token:
        raise MigrationError(f"No token of the old service found. Set {TOKEN_VARIABLE}: see docs/migration.md#the-token.")
    api = active(apis)
    with Server(api.node, api.ca_file, max(api.timeout, 30.0), _CONCURRENCY) as server:
        server.act_with(Secret(token))
        try:
            yield server
        except RefusedError as error:
            if error.status != FORBIDDEN:
                raise
            raise MigrationError(
                f"{error} Set {TOKEN_VARIABLE} to another token: see docs/migration.md#the-token."
            ) from None


def survey(server: Server, *, content: bool) -> dict[str, Any]:
    """Read the old service's configuration. If `content` is true, also count secrets and tokens, which can take minutes."""
    seal = server.request("GET", "sys/seal-status") or {}
    found = facts.configuration(server) | {"seal": seal, "version": seal["version"]}
    found["audit"] = {path.rstrip("/"): each["type"] for path, each in (server.read("sys/audit") or {}).items()}
    if seal.get("storage_type") == "raft":
        found["members"] = [
            each["node_id"] for each in (server.read("sys/storage/raft/configuration") or {})["config"]["servers"]
        ]
        found["dead_peers"] = _if_readable(server, _dead_peers)
    if not content:  # the checks before the cutover need the plugins, to warn about mounts that will stop working
        return found | {"settings": {"plugins": _if_readable(server, settings.READERS["plugins"])}}
    found["settings"] = {name: _if_readable(server, read) for name, read in settings.READERS.items()}
    listing = accessors.look_up_all(server)
    for warning in listing.warnings:
        print(warning, file=sys.stderr)
    return found | facts.content(server, found, listing.tokens)


def _if_readable(server: Server, read: Callable[[Server], list[str]]) -> list[str] | None:
    """Return `read(server)`, or None if it is refused. The token's policy may lack the permission."""
    try:
        return read(server)
    except RefusedError:
        return None


def _dead_peers(server: Server) -> list[str]:
    peers = (server.read("sys/storage/raft/autopilot/state") or {}).get("servers") or {}
    return sorted(name for name, peer in peers.items() if not peer["healthy"])


def take_snapshot(server: Server, target: Path) -> None:
    """Save a snapshot of the active node, without the storage entries that must not be migrated (`LEFT_OUT`).

    Raises:
        MigrationError: the snapshot lacks writes that the node had committed.
    """
    committed = int((server.request("GET", "sys/leader") or {}).get("raft_applied_index") or 0)
    with draft(target.parent, "migration") as unfiltered:
        unfiltered.download(server, members=())
        if not (server.request("GET", "sys/leader") or {}).get("is_self") or snapshots.check(unfiltered.path) < committed:
            raise MigrationError(f"{server.node.name} is no longer the active node. Run this again.")
        snapshots.copy_filtered(unfiltered.path, target, lambda path: not path.startswith(LEFT_OUT))
