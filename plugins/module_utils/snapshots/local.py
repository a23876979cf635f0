"""Client for a server on this host, through its Unix socket. It can replace the server's data with a snapshot.

Seen with OpenBao 2.7.2 and HashiCorp Vault 1.14.3:

* A request to restore another cluster's snapshot (`snapshot-force`) returns before the restore is complete. The database
  file is replaced a moment later. A server that is killed before that keeps its old data.
* Until it restarts, the server reports its own threshold. Then it reports the snapshot's, and the shares of the snapshot's
  cluster unseal it.
"""

from __future__ import annotations

import base64
import http.client
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ..common import http_client
from ..common.api_client import ANY_STATUS, ApiClient, Json
from ..common.backup_errors import ServerError
from ..common.polling import poll

RESTORE_BYTES_PER_SECOND = 1e6  # how much of a snapshot a busy host with a slow disk restores, or loads after the unseal
ROOT_ATTEMPT, _ROOT_UPDATE = "sys/generate-root/attempt", "sys/generate-root/update"
_POLL_INTERVAL = 0.05


class LocalServer(ApiClient):
    """A server on this host.

    Args:
        socket: its Unix socket.
        data: directory with its data.
        seconds: the timeout for a response, and for a change of the server's state. A large snapshot raises it.
    """

    error = ServerError

    def __init__(self, socket: Path, data: Path, seconds: float) -> None:
        self.socket = socket
        self.data = data
        self.seconds = seconds

    def _connect(self) -> http_client.UnixConnection:
        return http_client.UnixConnection(self.socket, self.seconds)

    def _no_response(self, method: str, path: str, error: Exception) -> Exception:
        if isinstance(error, TimeoutError):
            return ServerError(f"The server did not answer {path} within {self.seconds:.0f} s")
        return super()._no_response(method, path, error)

    def exchange(self, method: str, path: str, body: http_client.Body = None, *, token: str = "") -> tuple[int, Json]:
        """Return the status and the JSON object of any response; status 0 if there is no response."""
        try:
            return self.send(method, path, body, token=token, accept=ANY_STATUS)
        except ServerError:
            return 0, {}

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
        old_inode, began = database.stat().st_ino, time.monotonic()
        try:
            self.ask("POST", "sys/storage/raft/snapshot-force", snapshot, token=keys["root_token"])
        except ServerError as error:
            if not isinstance(error.__context__, BrokenPipeError | ConnectionResetError):
                raise
            raise ServerError(
                f"The server ended the upload of {snapshot.name} after {time.monotonic() - began:.0f} s. Its log has the "
                "reason, such as a full disk, a damaged snapshot, or the http_read_timeout of its listener"
            ) from None
        self.until(lambda: database.stat().st_ino != old_inode, "restore the snapshot")

    def wait_until_active(self) -> Json:
        """Return the server's health once it is active."""
        health: Json = {}

        def active() -> bool:
            status, response = self.exchange("GET", "sys/health")
            health.update(response)
            return status == http.client.OK

        self.until(active, "become active")
        return health

    def root_token(self, keys: Sequence[str], pgp_key: str | None = None) -> str:
        """Generate a root token from a threshold of unseal keys. With `pgp_key`, it is encrypted. Both are then base64."""
        attempt = self.ask("PUT", ROOT_ATTEMPT, {} if pgp_key is None else {"pgp_key": pgp_key})
        responses = [self.ask("PUT", _ROOT_UPDATE, {"nonce": attempt["nonce"], "key": key}) for key in keys]
        encoded = str(responses[-1]["encoded_token"])
        if pgp_key is not None:
            return encoded
        token = base64.b64decode(encoded + "=" * (-len(encoded) % 4))
        return bytes(one ^ other for one, other in zip(token, attempt["otp"].encode(), strict=True)).decode()

    def until(self, condition: Callable[[], bool], action: str) -> None:
        """Wait for a change of the server's state.

        Raises:
            ServerError: it takes too long.
        """
        if not poll(condition, timeout=self.seconds, pause=_POLL_INTERVAL):
            raise ServerError(f"The server did not {action} within {self.seconds:.0f} s")
