"""Deletes folders of secrets. One secret or subfolder that fails does not stop the others."""

from __future__ import annotations

from collections.abc import Iterable

from ..errors import UnreachableError, shortened
from .server import Server

# Paths with more characters are processed last. The server needs seconds for a very long path, which delays other requests.
_LONG_PATH_LENGTH = 1024


def erase(server: Server, folders: Iterable[str]) -> tuple[int, str]:
    """Delete all secrets in some folders of KV version 1.

    Args:
        server: the API, with permission to list and to delete.
        folders: each with a slash at its end.

    Returns:
        The number of deleted secrets, and a message about those that are left; empty if there are none.

    Raises:
        SecretsError: the node does not respond, is sealed or is not active.
    """
    pending = list(folders)
    deleted: list[str] = []
    errors: list[str] = []

    def visit(path: str) -> list[str]:
        """Delete a secret, or return the entries of a folder."""
        try:
            if path.endswith("/"):
                return [path + name for name in server.names(path)]
            server.delete(path)
            deleted.append(path)
        except UnreachableError:
            if len(path) <= _LONG_PATH_LENGTH:
                raise
            server.read("sys/leader")  # raises if the node is down; otherwise the long path caused the timeout
            errors.append(
                f"{server.node.name} did not respond in time for {shortened(path)}. For such a long name, add "
                "-e vault_cluster_request_timeout=60."
            )
        return []

    while pending:
        short, long = (
            [path for path in pending if len(path) <= _LONG_PATH_LENGTH],
            [path for path in pending if len(path) > _LONG_PATH_LENGTH],
        )
        batch, pending = (short, long) if short else (long, [])  # long paths come last
        listed, refused = server.try_each(batch, visit)
        pending += [path for entries in listed for path in entries]
        errors += map(str, refused.values())
    count = len(deleted)
    return (
        count,
        f"Deleted secrets: {count}. Entries that are left: {len(errors)}. First error: {errors[0]}" if errors else "",
    )
