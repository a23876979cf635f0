"""Deletes mounts, and folders of secrets. One secret or subfolder that fails does not stop the others."""

from collections.abc import Iterable
from contextlib import suppress

from ...module_utils.common import extra_slashes
from ...module_utils.errors import NodeError, ReconcileError, RefusedError, UnreachableError, shortened
from ..waiting import reporting
from .server import Server

# Paths with more characters are processed last. The server needs seconds for a very long path, which delays other requests.
_LONG_PATH_LENGTH = 1024
_UNMOUNT_TIMEOUT = 900.0  # seconds; less than the default lifetime of a configurator's token


def unmount(server: Server, path: str) -> None:
    """Remove `sys/mounts/<name>` or `sys/auth/<name>`. The server deletes each secret or token in it before it responds.

    Raises:
        SecretsError: the mount still exists.
    """
    _, table, name = path.split("/", 2)
    try:
        with reporting(lambda: f"{server.node.name} is deleting the content of {path}."):
            server.request("DELETE", path, missing_ok=True, timeout=_UNMOUNT_TIMEOUT)
    except NodeError as error:
        # The request fails if that of an interrupted run has completed the removal meanwhile.
        if (mounts := server.read(f"sys/{table}")) and f"{name}/" not in mounts:
            return
        if isinstance(error, UnreachableError):
            raise ReconcileError(
                f"{server.node.name} has not finished removing {path}. It deletes the entries one by one, which can take "
                "hours for a large mount. Run this again later."
            ) from None
        raise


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

    def entries(folder: str) -> list[str]:
        names = server.names(folder)
        with suppress(RefusedError):  # a server that keeps extra slashes finds no policy for the test
            if extra_slashes.hides_secrets(folder, names, server.names):
                names.remove(extra_slashes.SUBFOLDER)
                errors.append(f"{shortened(folder)}/ is left, because {extra_slashes.REASON}.")
        return [folder + name for name in names]

    def visit(path: str) -> list[str]:
        """Delete a secret, or return the entries of a folder."""
        try:
            if path.endswith("/"):
                return entries(path)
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
        pending += [path for paths in listed for path in paths]
        errors += map(str, refused.values())
    count = len(deleted)
    return (
        count,
        f"Deleted secrets: {count}. Entries that are left: {len(errors)}. First error: {errors[0]}" if errors else "",
    )
