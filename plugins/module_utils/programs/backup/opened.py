"""Restores a backup to a temporary server, which the operators unseal by submitting their key shares one by one.

It is used to rehearse a restore, which proves that the shares can decrypt the backups, or to write the lost secrets of one
folder back to the cluster. The server has only the secrets of that folder, and no tokens. It runs on a member of the
cluster, for a day at most.

This program collects the shares in memory, as a sealed server does, because they are needed twice: to unseal the server, and
to generate the root token that reads the restored data.
"""

from __future__ import annotations

import http.client
import json
import os
import re
import shutil
import socket
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from ...common import extra_slashes, json_files
from ...common.api_client import ANY_STATUS
from ...common.backup_errors import BackupError, ServerError
from ...node_api import cluster
from ...node_api.settings import Settings
from ...snapshots import snapshots
from ...snapshots.local import ROOT_ATTEMPT
from ...snapshots.temporary import TemporaryServer, temporary_server
from . import package, places, storage, write_back

SOCKET = Path("/run/secrets-backup-open/socket")
_OPEN_BACKUP_FILE = "copy.json"  # beside the socket. systemd removes both when the program exits
RECORD = "rehearsal.json"  # file in the state directory that records when operators last unsealed a backup
_TEST_READ_PATH = "sys/policies/acl/operator"  # read as a test: it exists in every configured cluster, and is not secret
# Not restored, because rate limit quotas reject Unix socket requests, which have no client address.
_QUOTAS_PREFIX = "sys/quotas"


@dataclass
class Opened:
    """A backup that was restored to a temporary server, and the key shares submitted for it so far.

    Attributes:
        server: it is sealed until there are enough shares.
        settings: the settings of this host.
        backup: the backup that was restored to the server.
        bundle: the unseal bundle of the backup, JSON.
        folder: the folder or secret to write back, such as `users/ada@egi.eu`; empty for a rehearsal.
        threshold: number of shares that open it.
        asked: `folder` as the operators gave it, perhaps with a shortened subject.
        shares: the shares by their index.
        suffix: appended to a restored secret's name if the secret still exists. If empty, such secrets are skipped.
        retired: a rekey has replaced the shares, so they prove nothing about the current ones.
    """

    server: TemporaryServer
    settings: Settings
    backup: storage.Stored
    bundle: str
    folder: str
    threshold: int
    asked: str = ""
    shares: dict[int, str] = field(default_factory=dict, repr=False)
    suffix: str = ""
    retired: bool = False

    def answer(self, request: Mapping[str, Any]) -> dict[str, Any]:
        """Add an operator's shares. Once the threshold is reached, rehearse a restore or write the secrets back.

        Args:
            request: `shares` maps index to share. `login`, needed at the threshold, is an AppRole that can write the folder.
                `beside`: also restore the secrets that exist, under another name. `retired`: see the attribute.

        Returns:
            The current state. `done` is true if the rehearsal or restore has finished; `problem` says why it failed.
        """
        self.shares |= {int(index): str(key) for index, key in request.get("shares", {}).items()}
        self.retired = self.retired or bool(request.get("retired"))
        if request.get("beside"):
            self.suffix = time.strftime(".restored-%Y%m%dT%H%M%SZ", time.gmtime(self.backup.taken))
        state: dict[str, Any] = {
            "backup": self.backup.name,
            "taken": self.backup.taken,
            "folder": self.folder,
            "suffix": self.suffix,
            "bundle": self.bundle,
            "threshold": self.threshold,
            "done": False,
            "problem": "",
        }
        if len(self.shares) >= self.threshold and (request.get("login") or not self.folder):
            try:
                state |= self._rehearse_or_restore(request.get("login") or {})
                state["done"] = True
            except BackupError as error:
                state["problem"] = str(error)
                self.shares.clear()
        return state | {"given": sorted(self.shares)}

    def _rehearse_or_restore(self, login: Mapping[str, str]) -> dict[str, Any]:
        token = self._unseal()
        if not self.folder:
            self.server.ask("GET", _TEST_READ_PATH, token=token)
            return {}
        unlisted = {}

        def names(folder: str) -> list[str]:
            try:
                found = self._names(folder, token)
                if extra_slashes.hides_secrets(f"{folder}/", found, lambda path: self._names(path[:-1], token)):
                    found.remove(extra_slashes.SUBFOLDER)
                    unlisted[f"{folder}//"] = extra_slashes.REASON
            except ServerError as error:  # the other folders are still restored
                unlisted[f"{folder}/"] = str(error)
                return []
            return found

        paths = list(cluster.tree(self.folder, names))
        parent, _, name = self.folder.rpartition("/")
        if "/" in parent and name in self._names(parent, token):
            paths.append(self.folder)
        if places.has_versions(self.folder):  # skip deleted secrets, which KV version 2 still lists
            paths = [path for path in paths if self._read(path, token)[0] != http.client.NOT_FOUND]
        outcome = write_back.create_missing(
            self.settings, login, sorted(paths), partial(self._read_data, token=token), self.suffix
        )
        outcome.not_restored |= unlisted
        return asdict(outcome)

    def _read(self, path: str, token: str) -> tuple[int, bytes]:
        try:
            with self.server.stream("GET", places.data(path), token=token, accept=ANY_STATUS) as response:
                return response.status, response.read()
        except ServerError:
            return 0, b""

    def _read_data(self, path: str, token: str) -> bytes:
        status, response = self._read(path, token)
        try:
            return write_back.data_of(response)
        except ValueError:
            raise ServerError(f"it cannot be read from the backup (HTTP {status})") from None

    def _names(self, path: str, token: str) -> list[str]:
        status, response = self.server.exchange("LIST", places.metadata(f"{path}/"), token=token)
        if status == http.client.NOT_FOUND:  # an empty folder
            return []
        if status != http.client.OK:
            raise ServerError(f"The temporary server refused to list {path}: HTTP {status}, {response.get('errors')}")
        return list(response["data"]["keys"])

    def _unseal(self) -> str:
        """Unseal the server, and return a root token for it."""
        keys = list(self.shares.values())[: self.threshold]
        if self.server.ask("GET", "sys/seal-status")["sealed"]:
            for key in keys:
                self.server.ask("PUT", "sys/unseal", {"key": key})
            self.server.wait_until_active()
        self.server.exchange("DELETE", ROOT_ATTEMPT)  # cancel an attempt left over from a failure
        return self.server.root_token(keys)


def record_filter(folder: str) -> Callable[[str], bool]:
    """Return a filter for the snapshot records to restore: no tokens, no quotas, and one folder or one secret only."""
    # KV version 2 stores secrets under a UUID with encrypted names, so one folder cannot be selected. Restore all such
    # mounts.
    inside = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}" if places.has_versions(folder) else re.escape(folder)
    selected = re.compile(rf"logical/[0-9a-f-]+/{inside}(/|\Z)") if folder else None

    def should_keep(path: str) -> bool:
        if path.startswith("logical/"):  # secrets, and the cubbyholes of tokens
            return bool(selected and selected.match(path))
        return not path.startswith((*snapshots.TOKENS, _QUOTAS_PREFIX))

    return should_keep


def expand_subject(folder: str, snapshot: Path) -> str:
    """Expand an abbreviated subject, as in `users/7d21c0aa…/app`, to the full subject found in the snapshot.

    Raises:
        BackupError: several subjects have this prefix.
    """
    short = re.fullmatch("users/([0-9a-f]+)…(/.*)?", folder)
    if not short:
        return folder
    pattern = re.compile(f"logical/[0-9a-f-]+/users/({short[1]}[^/]*)/")
    subjects = sorted({match[1] for match in map(pattern.match, snapshots.paths(snapshot)) if match})
    if len(subjects) > 1:
        raise BackupError(f"Several users begin with {short[1]}: {', '.join(subjects)}. Write the whole subject")
    return f"users/{subjects[0]}{short[2] or ''}" if subjects else folder


@contextmanager
def opened(settings: Settings, state: Path, name: str, folder: str) -> Iterator[Opened]:
    """Restore a backup of this host to a temporary server.

    Args:
        settings: the settings of this host.
        state: the program's state directory.
        name: the backup's name.
        folder: the folder whose secrets are restored; empty for none.

    Raises:
        BackupError: there is no such backup, or it cannot be restored.
    """
    backup = next((stored for stored in storage.stored(settings.storage) if stored.name == name and stored.verified), None)
    if backup is None:
        raise BackupError(f"{settings.host} has no verified backup {name}")
    for leftover in state.glob("open-*"):  # from a killed run
        shutil.rmtree(leftover)
    with tempfile.TemporaryDirectory(dir=state, prefix="open-") as temporary:
        directory = Path(temporary)
        package.unpack(settings.storage / name, directory, state / package.HOME)
        snapshot = directory / package.SNAPSHOT
        full_folder = expand_subject(folder, snapshot)
        with temporary_server(settings.binary, snapshot.stat().st_size) as server:
            threshold, _ = server.restore(snapshot, record_filter(full_folder))
            snapshot.unlink()
            yield Opened(server, settings, backup, (directory / package.BUNDLE).read_text(), full_folder, threshold, folder)


def serve(copy: Opened, state: Path, path: Path, before: str = "") -> None:
    """Handle operators' requests on a Unix socket until the rehearsal or the restore is complete.

    Args:
        copy: the temporary server.
        state: the program's state directory.
        path: the path of the socket.
        before: the time that the operators gave to choose the backup.
    """
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        listener.bind(str(path))
        listener.listen()
        path.with_name(_OPEN_BACKUP_FILE).write_text(
            json.dumps({"backup": copy.backup.name, "folder": copy.asked, "before": before})
        )
        _notify_systemd()
        done = False
        while not done:
            connection, _ = listener.accept()
            with connection, connection.makefile("rw") as stream:
                response = copy.answer(json.loads(stream.readline()))
                done = response["done"]
                # A real restore also counts as a rehearsal, because it proves that the shares work.
                if done and not copy.retired:
                    json_files.write(state / RECORD, {"time": time.time(), "seal": copy.backup.seal})
                stream.write(json.dumps(response) + "\n")


def temporary_server_info() -> dict[str, str] | None:
    """Return the `backup`, `folder` and `before` option of this host's temporary server; None if none is running."""
    return json_files.read(SOCKET.with_name(_OPEN_BACKUP_FILE)) or None


def last_rehearsal(state: Path) -> dict[str, Any] | None:
    """Return when operators last unsealed a backup on this host, and with which unseal key; None if they never have."""
    return json_files.read(state / RECORD) or None


def _notify_systemd() -> None:
    """Notify systemd that the temporary server is ready (sd_notify(3)), so `systemctl start` reports a failed restore."""
    if address := os.environ.get("NOTIFY_SOCKET"):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
            notify.sendto(b"READY=1", address.replace("@", "\0", 1))
