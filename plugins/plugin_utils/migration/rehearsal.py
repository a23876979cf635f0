"""Extra checks for a migration rehearsal. They run on the restored copy of the old service, with its root token."""

from collections.abc import Iterator
from pathlib import Path

from ...module_utils.programs.migration import facts
from ...module_utils.snapshots import snapshots
from ..api.server import Server
from ..reconcile import ledger
from ..reconcile.grants import LOGIN_LISTS
from ..reconcile.objects import Ident

_MAX_STRINGS = 1000  # maximum number of JSON strings in a request: OpenBao's default for max_request_json_strings
_MIN_BYTES_PER_STRING = len('"",')
_SHOWN = 10


def unwritable_secrets(server: Server, snapshot: Path) -> list[str]:
    """Return the lines of a warning about secrets that OpenBao can read, but would refuse in a write."""
    large = [name for name, size in snapshots.sizes(snapshot) if size > _MAX_STRINGS * _MIN_BYTES_PER_STRING]
    versions: dict[str, str] = {}  # path of a secret → KV version of its mount
    for path, mount in facts.mounts(server).items():
        prefix = f"logical/{mount['uuid']}/"
        stored = [f"{path}/{name.removeprefix(prefix)}" for name in large if name.startswith(prefix)]
        # KV version 2 hides secret names in its storage paths, so list those secrets through the API.
        if stored and mount["type"] == "kv":
            paths = stored if mount["version"] == "1" else facts.secret_paths(server, path, "2")
            versions |= dict.fromkeys(paths, mount["version"])

    def count(path: str) -> tuple[str, int]:
        content = server.read(path) or {}
        return path, _count_strings(content if versions[path] == "1" else {"data": content.get("data")})

    counts, _ = server.try_each(sorted(versions), count)
    found = [f"  {path}: {strings} strings" for path, strings in counts if strings > _MAX_STRINGS]
    heading = (
        f"WARNING: {len(found)} secrets can be read, but cannot be written again, because OpenBao accepts only "
        f"{_MAX_STRINGS} strings (keys and values) in a request. Ask their owners to split them:"
    )
    return [heading, *found[:_SHOWN], *(["  …"] if found[_SHOWN:] else [])] if found else []


def _count_strings(content: object) -> int:
    count, pending = 0, [content]
    while pending:  # iterate instead of recursing, because users can nest a secret arbitrarily deep
        value = pending.pop()
        count += isinstance(value, str)
        if isinstance(value, dict):
            pending += [*value, *value.values()]
        elif isinstance(value, list):
            pending += value
    return count


def leases_not_tried(server: Server) -> list[str]:
    """Return a note that the rehearsal could not test revoking leases in external systems, if there are such leases."""
    mounts = ", ".join(facts.lease_mounts(server))
    return [f"Not tested, because the copy cannot reach other systems: revoking the leases in {mounts}."] if mounts else []


def remaining_credentials(server: Server) -> list[str]:
    """Return report lines that list the old credentials that would still work after legacy access is closed."""
    found = [f"  {path}" for path in _credentials(server)]
    if not found:
        return ["No old password, certificate or secret ID would still work."]
    return ["WARNING: these old credentials would still work. In the old service, delete those that nobody needs:", *found]


def _credentials(server: Server) -> Iterator[str]:
    """Yield the API paths of old credentials. Declared auth methods keep their users, and AppRoles their secret IDs."""
    managed = ledger.read(server)
    for path, method in sorted((server.read("sys/auth") or {}).items()):
        for kind in LOGIN_LISTS if method["type"] != "token" else ():
            for name in server.names(f"auth/{path}{kind}"):
                if kind != "role" or not managed.has(Ident("role", path + name)):
                    yield f"auth/{path}{kind}/{name}"
                elif method["type"] == "approle" and server.names(f"auth/{path}role/{name}/secret-id"):
                    yield f"auth/{path}role/{name}/secret-id"
