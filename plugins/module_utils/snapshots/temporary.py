"""A temporary server on this host, to restore a snapshot to.

Seen with OpenBao 2.7.2 and HashiCorp Vault 1.14.3: a server without a TCP listener cannot be unsealed, since Raft has no
address; and audit devices whose paths cannot be opened leave it unsealed and never active, so they are filtered out first.

The server listens on loopback only, to clients with a certificate whose key nobody has. Requests go through a Unix socket.
An unreachable proxy blocks outgoing requests, because a restored copy must not act on behalf of the real cluster. The server
exits with this process. try_services/server.py has an empty variant, without Raft and without that proxy.
"""

from __future__ import annotations

import fcntl
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from ..common import commands, processes
from ..common.backup_errors import CannotRunError, ServerError
from ..common.file_types import exists, is_dir
from . import snapshots
from .local import RESTORE_BYTES_PER_SECOND, LocalServer

_START_TIMEOUT = 20.0  # seconds to start, and to restore a small snapshot
_OPENSSL_TIMEOUT = 300.0  # seconds
_LOOPBACK = "127.0.0.1"
_PREFIX = "snapshot-trial-"


class TemporaryServer(LocalServer):
    """A server with one node. `directory` has its configuration and socket, and `storage` has its large files."""

    def __init__(self, binary: Path, directory: Path, storage: Path, seconds: float) -> None:
        super().__init__(directory / "s", storage / "raft", seconds)
        self._storage = storage
        self.directory = directory
        self._binary = binary
        self._log = directory / "log"
        self._process: subprocess.Popen[bytes] | None = None
        self.data.mkdir()
        (directory / "server.hcl").write_text(self._configuration())

    def _configuration(self) -> str:
        certificate, key = _certificate(self.directory)
        api, cluster = _free_ports()
        return f"""
disable_mlock = true
enable_unauthenticated_access = ["generate-root"]
api_addr = "https://{_LOOPBACK}:{api}"
cluster_addr = "https://{_LOOPBACK}:{cluster}"
listener "unix" {{
  address = "{self.socket}"
  disable_unauthed_generate_root_endpoints = false
  # By default, the listener ends the upload of a snapshot after 30 s.
  http_read_timeout = "24h"
  max_request_duration = "24h"
}}
listener "tcp" {{
  address = "{_LOOPBACK}:{api}"
  cluster_address = "{_LOOPBACK}:{cluster}"
  tls_cert_file = "{certificate}"
  tls_key_file = "{key}"
  tls_client_ca_file = "{certificate}"
  tls_require_and_verify_client_cert = true
}}
storage "raft" {{
  path = {json.dumps(str(self.data), ensure_ascii=False)}
  node_id = "trial"
  performance_multiplier = 1
}}
"""

    def _network_environment(self) -> dict[str, str]:
        """Return the environment variables that control the server's outgoing requests."""
        unreachable_proxy = f"http://{_LOOPBACK}:9"
        return {"HTTP_PROXY": unreachable_proxy, "HTTPS_PROXY": unreachable_proxy}

    def start(self) -> None:
        """Start the server, and wait until it responds.

        Raises:
            ServerError: it cannot be started, or does not respond in time.
        """
        environment = {
            "PATH": os.environ.get("PATH", ""),
            "TMPDIR": str(self._storage),  # the server leaves a copy of the snapshot there
            **self._network_environment(),
            "BAO_LOG_LEVEL": "warn",
            "VAULT_LOG_LEVEL": "warn",
        }
        self.socket.unlink(missing_ok=True)
        try:
            with self._log.open("ab") as log:
                self._process = subprocess.Popen(
                    [self._binary, "server", f"-config={self.directory / 'server.hcl'}"],
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    env=environment,
                    start_new_session=True,  # so that Ctrl-C reaches only the parent process
                    preexec_fn=partial(processes.end_with_parent, os.getpid(), signal.SIGKILL),  # noqa: PLW1509 - no locks
                )
        except OSError as error:
            raise CannotRunError(f"{self._binary} cannot be run on this host: {error.strerror}") from None
        self.until(lambda: self.exchange("GET", "sys/seal-status")[0] == http.client.OK, "answer")

    def stop(self) -> None:
        """Kill the server."""
        if self._process is not None:
            with suppress(ProcessLookupError):
                self._process.kill()
            self._process.wait()

    def restore(self, snapshot: Path, keep: Callable[[str], bool] = lambda _: True) -> tuple[int, int]:
        """Replace the server's data by a snapshot, and restart it. It is sealed afterwards.

        Args:
            snapshot: its file.
            keep: returns whether the record with this path is restored. Audit devices never are.

        Returns:
            The threshold and the number of the shares that unseal it.

        Raises:
            ServerError: the server refused the snapshot.
        """
        copy = self._storage / "copy.snap"
        snapshots.copy_filtered(snapshot, copy, lambda path: keep(path) and not path.startswith(snapshots.AUDIT))
        self.replace_data(copy)
        copy.unlink()
        self.stop()
        self.start()
        status = self.ask("GET", "sys/seal-status")
        return int(status["t"]), int(status["n"])

    def until(self, condition: Callable[[], bool], action: str) -> None:
        """Wait like `LocalServer.until`, but fail immediately if the server process has exited."""

        def check_process_and_condition() -> bool:
            if self._process is None or self._process.poll() is not None:
                raise ServerError("The temporary server ended")
            return condition()

        try:
            super().until(check_process_and_condition, action)
        except ServerError as error:
            log_tail = " | ".join(self._log.read_text(errors="replace").strip().splitlines()[-3:])
            raise ServerError(f"{error}: {log_tail}") from None


@contextmanager
def temporary_server(
    binary: Path, size: int, data_parent: Path | None = None, kind: type[TemporaryServer] = TemporaryServer
) -> Iterator[TemporaryServer]:
    """Run a temporary server, and remove its files afterwards. Also clean up after killed runs.

    Args:
        binary: `bao` or `vault`.
        size: the size of the snapshot to restore, in bytes.
        data_parent: where to store the data, which needs four times that size. The default is the temporary directory.
            The socket always stays there, because its path must be short.
        kind: the class of the server.
    """
    temporary = Path(tempfile.gettempdir())
    with _locked_directory(temporary) as directory, _locked_directory(data_parent or temporary) as storage:
        server = kind(binary, directory, storage, _START_TIMEOUT + size / RESTORE_BYTES_PER_SECOND)
        try:
            server.start()
            yield server
        finally:
            server.stop()


def sweep(paths: Iterable[Path]) -> None:
    """Remove the leftovers of killed runs: those of the paths that this user owns and no process has locked."""
    for path in paths:
        with suppress(OSError):  # another user's, in use, or gone
            descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
            try:
                if os.fstat(descriptor).st_uid != os.geteuid():
                    continue
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                if is_dir(path):
                    shutil.rmtree(path)
                else:
                    path.unlink()
            finally:
                os.close(descriptor)


@contextmanager
def _locked_directory(parent: Path) -> Iterator[Path]:
    """Make a directory with mode 0700, and keep it locked while it is in use."""
    sweep(parent.glob(f"{_PREFIX}*"))
    while True:
        directory = Path(tempfile.mkdtemp(prefix=_PREFIX, dir=parent))
        descriptor = os.open(directory, os.O_RDONLY)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        if exists(directory):  # another process may have removed it before it was locked
            break
        os.close(descriptor)
    try:
        yield directory
    finally:
        shutil.rmtree(directory)
        os.close(descriptor)


def _free_ports() -> tuple[int, int]:
    with socket.socket() as one, socket.socket() as other:
        one.bind((_LOOPBACK, 0))
        other.bind((_LOOPBACK, 0))
        return one.getsockname()[1], other.getsockname()[1]


def _certificate(directory: Path) -> tuple[Path, Path]:
    """Create a self-signed certificate that is valid for one day."""
    certificate, key = directory / "tls.crt", directory / "tls.key"
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "1"]
    try:
        commands.run(
            [*command, "-subj", "/CN=snapshot trial", "-keyout", key, "-out", certificate], _OPENSSL_TIMEOUT
        ).check_returncode()
    except (OSError, subprocess.CalledProcessError) as error:
        raise ServerError(f"openssl cannot make a certificate for the temporary server: {error}") from None
    return certificate, key
