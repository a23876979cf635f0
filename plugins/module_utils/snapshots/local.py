"""Client for a server on this host, through its Unix socket. It can replace the server's data with a snapshot.

Seen with OpenBao 2.7.2 and HashiCorp Vault 1.14.3:

* A request to restore another cluster's snapshot (`snapshot-force`) returns before the restore is complete. The database
  file is replaced a moment later. A server that is killed before that keeps its old data.
* Until it restarts, the server reports its own threshold. Then it reports the snapshot's, and the shares of the snapshot's
  cluster unseal it.
"""

from __future__ import annotations

import http.client
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ..common import http_client
from ..common.backup_errors import ServerError
from ..common.polling import poll

RESTORE_BYTES_PER_SECOND = 1e6  # how much of a snapshot a busy host with a slow disk restores, or loads after the unseal
_POLL_INTERVAL = 0.05


class LocalServer:
    """A server on this host.

    Args:
        socket: its Unix socket.
        data: directory with its data.
        seconds: the timeout for a response, and for a change of the server's state. A large snapshot raises it.
    """

    def __init__(self, socket: Path, data: Path, seconds: float) -> None:
        self.socket = socket
        self.data = data
        self.seconds = seconds

    def replace_data(self, snapshot: Path) -> None:
        """Restore a snapshot to an uninitialised server. The caller must restart the server afterwards.

        Raises:
            ServerError: it refused the snapshot.
        """
        self.seconds = max(self.seconds, snapshot.stat().st_size / RESTORE_BYTES_PER_SECOND)
        keys = self.ask("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        self.ask("PUT", "sys/unseal", {"key": keys["keys"][0]})
        self.wait_until_active()
        database = self.data / "vault.db"
        old_inode = database.stat().st_ino
        self.ask("POST", "sys/storage/raft/snapshot-force", token=keys["root_token"], content=snapshot)
        self.until(lambda: database.stat().st_ino != old_inode, "restore the snapshot")

    def wait_until_active(self) -> dict[str, Any]:
        """Return the server's health once it is active."""
        health: dict[str, Any] = {}

        def active() -> bool:
            status, response = self.exchange("GET", "sys/health")
            health.update(response)
            return status == http.client.OK

        self.until(active, "become active")
        return health

    def ask(
        self, method: str, path: str, body: Mapping[str, Any] | None = None, *, token: str = "", content: Path | None = None
    ) -> dict[str, Any]:
        """Make a request.

        Args:
            method: HTTP method.
            path: the API path, without /v1/.
            body: sent as JSON.
            token: authenticates the request.
            content: a file to send instead of `body`.

        Returns:
            The JSON object of the response; empty if it has no body.

        Raises:
            ServerError: no response, or an error.
        """
        began = time.monotonic()
        try:
            status, text = self._send(method, path, content or body, token)
            response = http_client.json_object(text)
        except TimeoutError:
            raise ServerError(f"The server did not answer {path} within {self.seconds:.0f} s") from None
        except http_client.FAILURES as error:
            if content and isinstance(error, BrokenPipeError | ConnectionResetError):
                raise ServerError(
                    f"The server ended the upload of {content.name} after {time.monotonic() - began:.0f} s. Its log has the "
                    "reason, such as a full disk, a damaged snapshot, or the http_read_timeout of its listener"
                ) from None
            raise ServerError(f"The server did not answer {path}: {error}") from None
        if status not in (http.client.OK, http.client.NO_CONTENT):
            raise ServerError(f"The server refused {path}: HTTP {status}, {http_client.reasons(response)}")
        return response

    def exchange(
        self, method: str, path: str, body: Mapping[str, Any] | None = None, *, token: str = ""
    ) -> tuple[int, dict[str, Any]]:
        """Return the status and the JSON object of the response; status 0 if there is no response."""
        status, text = self.exchange_bytes(method, path, body, token=token)
        try:
            return status, http_client.json_object(text)
        except ValueError:
            return 0, {}

    def exchange_bytes(
        self, method: str, path: str, body: Mapping[str, Any] | None = None, *, token: str = ""
    ) -> tuple[int, bytes]:
        """Return the status and the content of the response; status 0 if there is no response."""
        try:
            return self._send(method, path, body, token)
        except http_client.FAILURES:
            return 0, b""

    def _send(self, method: str, path: str, body: http_client.Body, token: str) -> tuple[int, bytes]:
        connection = http_client.UnixConnection(self.socket, self.seconds)
        with http_client.request(connection, method, http_client.api_path(path), body, token=token) as response:
            return response.status, response.read()

    def until(self, condition: Callable[[], bool], action: str) -> None:
        """Wait for a change of the server's state.

        Raises:
            ServerError: it takes too long.
        """
        if not poll(condition, timeout=self.seconds, pause=_POLL_INTERVAL):
            raise ServerError(f"The server did not {action} within {self.seconds:.0f} s")
