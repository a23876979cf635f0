"""Restores a snapshot of the old service, and unseals it with the old, unencrypted unseal keys."""

from __future__ import annotations

import http.client
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TypeVar

from ...common import http_client
from ...common.backup_errors import ServerError
from ...snapshots import snapshots
from ...snapshots.local import LocalServer
from ...snapshots.temporary import temporary_server

# Storage entries to omit from a restore. Audit devices may fail to open here, or have the same name as ours. Quotas reject
# requests through a Unix socket. The plugin catalog is omitted because the new servers have no plugin directory, and OpenBao
# 2.7.2 never becomes active with an entry that Vault 1.19 has written.
PLUGINS = "core/plugin-catalog/"
LEFT_OUT = (*snapshots.AUDIT, "sys/quotas", PLUGINS)

Item = TypeVar("Item")
Result = TypeVar("Result")


class WrongKeysError(ServerError):
    """The server has refused the unseal keys."""


class Session:
    """An API client for a server on this host, with a root token. It implements `facts.Reader`."""

    def __init__(self, server: LocalServer, token: str) -> None:
        self.server = server
        self.token = token

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Send a request, and return the response."""
        return self.server.ask(method, path, body, token=self.token)

    def read(self, path: str) -> dict[str, Any] | None:
        """Read an API path, and return the response's `data`; None if the path does not exist."""
        status, response = self.server.exchange("GET", path, token=self.token)
        if status == http.client.NOT_FOUND:
            return None
        return (response if status == http.client.OK else self.request("GET", path)).get("data") or {}

    def names(self, path: str) -> list[str]:
        """Return the names below a path."""
        status, response = self.server.exchange("LIST", path, token=self.token)
        if status in (http.client.NOT_FOUND, http.client.METHOD_NOT_ALLOWED):
            return []
        return list((response if status == http.client.OK else self.request("LIST", path))["data"].get("keys") or [])

    def each(self, items: Sequence[Item], call: Callable[[Item], Result]) -> list[Result]:
        """Return the results of `call` for all items."""
        return [call(item) for item in items]


def unseal(server: LocalServer, keys: Sequence[str]) -> Session:
    """Unseal a server, and return a session with a new root token.

    Raises:
        WrongKeysError: the keys are wrong.
        ServerError: it does not become active.
    """
    server.until(lambda: server.exchange("GET", "sys/seal-status")[0] == http.client.OK, "answer")
    for key in keys:
        status, response = server.exchange("PUT", "sys/unseal", {"key": key})
        if status != http.client.OK:
            reason = f"HTTP {status}, {http_client.reasons(response)}" if status else "no response"
            # Shares that cannot be combined give HTTP 500 with some releases.
            is_wrong = status == http.client.BAD_REQUEST or "failed to compute combined key" in reason
            raise (WrongKeysError if is_wrong else ServerError)(f"The server was not unsealed: {reason}")
    server.wait_until_active()
    return Session(server, server.root_token(keys))


@contextmanager
def temporary_copy(binary: Path, snapshot: Path, keys: Sequence[str], wanted: tuple[str, ...]) -> Iterator[Session]:
    """Restore a snapshot to a temporary server, whose storage can be read at sys/raw.

    Args:
        binary: `bao` or `vault`.
        snapshot: its file.
        keys: a threshold of its unseal keys.
        wanted: only records with these path prefixes are restored.
    """
    with temporary_server(binary, snapshot.stat().st_size) as server:
        # Enable sys/raw. The setting takes effect when the restore restarts the server.
        with (server.directory / "server.hcl").open("a") as configuration:
            configuration.write("raw_storage_endpoint = true\n")
        server.restore(snapshot, lambda path: path.startswith(wanted) and not path.startswith(LEFT_OUT))
        yield unseal(server, keys)
