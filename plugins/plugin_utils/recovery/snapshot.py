"""Downloads a snapshot to the controller and verifies it. Until then it is a temporary file, and replaces no older one."""

import datetime as dt
import fcntl
import hashlib
import os
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.common import snapshot_download
from ...module_utils.common.backup_errors import BackupError
from ...module_utils.errors import WRONG_BUNDLE, SecretsError
from ...module_utils.snapshots import snapshots
from ...module_utils.snapshots.temporary import sweep, temporary_server
from ..api.api import Api
from ..api.server import Server
from ..api.snapshot import download_snapshot
from ..keys.bundle import Bundle
from ..keys.operator_shares import OperatorShares
from ..waiting import reporting

SUFFIX = ".snap"


class SnapshotError(SecretsError):
    """A snapshot cannot be taken, stored, or restored."""


@dataclass(frozen=True)
class Snapshot:
    """A snapshot on the controller.

    Attributes:
        path: its file, mode 0600.
        size: in bytes.
        index: last entry of the Raft log in it.
        sha256: checksum of the file.
    """

    path: Path
    size: int
    index: int
    sha256: str


@dataclass(frozen=True)
class Proof:
    """The result of a test restore.

    Attributes:
        opened: whether the restored server was unsealed, and has the expected cluster id.
        missing: shares that were missing to unseal it.
        seconds: duration.
    """

    opened: bool
    missing: int
    seconds: float


class Draft:
    """A snapshot that is not verified yet: a hidden file that this process has locked. See `draft`."""

    def __init__(self, directory: Path, label: str) -> None:
        self._directory = directory
        self._label = label
        self._name = ""
        self._index = 0
        self.downloaded = False
        descriptor, name = tempfile.mkstemp(prefix=f".{label}.", suffix=".new", dir=directory)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        self._file = os.fdopen(descriptor, "wb")
        self.path = Path(name)

    def download(self, server: Server, members: Sequence[Api]) -> None:
        """Download a snapshot from the active node.

        Args:
            server: the active node's API, with an operator's login.
            members: APIs of all members, for `download_snapshot`. Empty for a migration's old Vault, which is not watched.

        Raises:
            SnapshotError: it is incomplete, or cannot be written.
        """
        with _writing(self._directory):
            if members:
                download_snapshot(server, members, self._file)
            else:
                server.download(snapshot_download.PATH, self._file)
            self._file.flush()
            os.fsync(self._file.fileno())
        try:
            self._index = snapshots.check(self.path)
        except BackupError as error:
            raise SnapshotError(
                f"The active node sent an incomplete snapshot ({error}): check its journal and its disk, and run this again."
            ) from None
        self._name = f"{self._label}-{dt.datetime.now(dt.UTC):%Y%m%dT%H%M%SZ}{SUFFIX}"
        self.downloaded = True

    def keep(self, number: int) -> Snapshot:
        """Rename the verified snapshot to its final name, and prune the oldest snapshots with the same label.

        Args:
            number: how many of this label are kept, this one included.

        Raises:
            SnapshotError: it cannot be stored.
        """
        with self.path.open("rb") as file:
            digest = hashlib.file_digest(file, "sha256").hexdigest()
        path = self._directory / self._name
        with _writing(self._directory):
            self.path.replace(path)
            self.downloaded = False
            for old in sorted(self._directory.glob(f"{self._label}-*{SUFFIX}"))[:-number]:
                old.unlink(missing_ok=True)
        return Snapshot(path, path.stat().st_size, self._index, digest)

    def close(self) -> None:
        """Delete the temporary file, unless `keep` has renamed it."""
        with suppress(OSError):
            self.path.unlink(missing_ok=True)
        with suppress(OSError):
            self._file.close()


@contextmanager
def draft(directory: Path, label: str) -> Iterator[Draft]:
    """Yield a temporary snapshot file, which is deleted on exit unless `Draft.keep` is called.

    Also deletes the temporary files that killed runs left behind.

    Args:
        directory: for snapshots; created with mode 0700 if it does not exist.
        label: first part of the file's name.

    Raises:
        SnapshotError: it cannot be written, or was not verified.
    """
    with _writing(directory):
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        sweep(directory.glob(f".{label}.*.new"))
        pending = Draft(directory, label)
    try:
        yield pending
    except SecretsError as error:
        if not pending.downloaded:
            raise
        raise SnapshotError(f"{error} The snapshot was removed from {directory}.") from None
    finally:
        pending.close()


def prove(binary: Path, snapshot: Path, bundle: Bundle, operator: OperatorShares, cluster_id: str) -> Proof:
    """Restore a snapshot to a temporary server on the controller, and unseal that with the operator's shares.

    Args:
        binary: server binary of the release that will run from now on, to verify that it can read the data.
        snapshot: file on the controller. The server's data is stored beside it, because /tmp can be in memory.
        bundle: the cluster's unseal bundle.
        operator: the shares that can be decrypted here.
        cluster_id: id of the cluster from which the snapshot was taken.

    Raises:
        SnapshotError: it cannot be restored, has other keys than the bundle, or is of another cluster.
    """
    began = time.monotonic()
    missing = max(bundle.threshold - operator.count, 0)
    try:
        with (
            reporting(lambda: "the snapshot is being restored to a temporary server, as a test."),
            temporary_server(binary, snapshot.stat().st_size, snapshot.parent) as server,
        ):
            threshold, shares = server.restore(snapshot)
            if (threshold, shares) != (bundle.threshold, len(bundle.shares)):
                raise SnapshotError(
                    f"The unseal bundle does not match this cluster: it has a threshold of {bundle.threshold} of "
                    f"{len(bundle.shares)} shares, the snapshot one of {threshold} of {shares}. {WRONG_BUNDLE} "
                    "Nothing was changed."
                )
            if not missing:
                for share in operator.decrypt():
                    server.ask("PUT", "sys/unseal", {"key": share.reveal()})
                restored = str(server.wait_until_active().get("cluster_id") or "")
                if restored != cluster_id:
                    raise SnapshotError(
                        f"The restored server is cluster {restored or 'unknown'}, and the snapshot was taken of "
                        f"{cluster_id}. Nothing was changed."
                    )
    except (BackupError, OSError) as error:
        raise SnapshotError(f"The snapshot could not be verified: {error}. Nothing was changed.") from None
    return Proof(not missing, missing, round(time.monotonic() - began, 1))


@contextmanager
def _writing(directory: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise SnapshotError(
            f"The snapshot cannot be written to {directory} ({error.strerror}): free disk space, or correct "
            "vault_cluster_snapshot_dir."
        ) from None
