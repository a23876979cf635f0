"""Writes secrets from a backup to the cluster, byte for byte. Existing secrets are not overwritten."""

from __future__ import annotations

import http.client
import json
import re
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from ...common.api_client import ANY_STATUS
from ...common.backup_errors import BackupError
from ...node_api import cluster
from ...node_api.settings import Settings
from . import places

_RETRIES = 6  # per request; enough to outlast a rate limit or an election
_THREADS = 16  # the active node is usually at another site, so each request mostly waits
_JSON_TOKEN = re.compile(rb'"[^"\\]*(?:\\.[^"\\]*)*":?|[{}]')  # a JSON string, or a brace outside a string
_RETRY_DELAY = 1.0  # seconds; the first retry is immediate, and each later one waits this much longer


@dataclass
class Outcome:
    """The paths of the secrets (see places.py), grouped by restore result. `not_restored` maps each path to its error.

    If an existing secret is restored under a new name, the original path is in `kept`, and the new path in `written`.
    """

    written: list[str] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)
    not_restored: dict[str, str] = field(default_factory=dict)


def create_missing(
    settings: Settings, login: Mapping[str, str], paths: Iterable[str], stored: Callable[[str], bytes], suffix: str = ""
) -> Outcome:
    """Write secrets to the cluster. One that fails does not stop the others.

    Args:
        settings: the settings of this host.
        login: `role_id` and `secret_id` of an AppRole that may create the secrets, and list their folders.
        paths: the paths of the secrets, as in places.py.
        stored: returns the JSON of a secret in the backup, or raises BackupError.
        suffix: a secret that exists is restored under its name with this ending. Empty: it is not restored.

    Raises:
        BackupError: no node is active, or the login was refused. Nothing was written.
    """
    writer, outcome = _Writer(settings, login), Outcome()

    def restore(path: str) -> None:
        try:
            for target in (path, path + suffix) if suffix else (path,):
                if not writer.exists(target):
                    writer.create(target, stored(path))
                    outcome.written.append(target)
                    break
                outcome.kept.append(target)
        except BackupError as error:
            outcome.not_restored[path] = str(error)

    with ThreadPoolExecutor(_THREADS) as pool:
        list(pool.map(restore, paths))
    return Outcome(sorted(outcome.written), sorted(outcome.kept), dict(sorted(outcome.not_restored.items())))


def data_of(response: bytes) -> bytes:
    """Return the raw bytes of a response's `data` field. Parsing and serialising it would turn 1.10 into 1.1.

    Raises:
        ValueError: the response is not a JSON object with that member, as the server writes it.
    """
    depth, start = 0, 0
    for match in _JSON_TOKEN.finditer(response):  # a JSON parser would limit the nesting depth
        part = match[0]
        if depth == 1 and part == b'"data":':
            start = match.end()
        depth += (part == b"{") - (part == b"}")
        if start and depth == 1 and part == b"}":
            return response[start : match.end()]
    raise ValueError("no data")


class _Writer:
    """A logged-in client of the active node. It switches when another node becomes active. Threads can share it."""

    def __init__(self, settings: Settings, login: Mapping[str, str]) -> None:
        self._settings = settings
        self._member, _ = cluster.active(settings)
        self._token = self._member.log_in(login)
        self._folders: dict[str, set[str]] = {}
        self._retries = _RETRIES
        self._retrying = threading.Lock()

    def exists(self, path: str) -> bool:
        folder, _, name = path.rpartition("/")
        if folder not in self._folders:
            listed = self.send("LIST", places.metadata(f"{folder}/"))
            self._folders[folder] = set(json.loads(listed).get("data", {}).get("keys", []))
        return name in self._folders[folder]

    def create(self, path: str, stored: bytes) -> None:
        if not places.has_versions(path):
            self.send("PUT", places.data(path), stored)
            return
        self.send("PUT", places.data(path), b'{"data":%s}' % data_of(stored))
        # Also restore the secret's owner and rotation date.
        if custom := json.loads(stored)["metadata"].get("custom_metadata"):
            self.send("PUT", places.metadata(path), json.dumps({"custom_metadata": custom}).encode())

    def send(self, method: str, path: str, body: bytes | None = None) -> bytes:
        """Send a request with retries. Once a request has used up its retries, none is retried until the server recovers."""
        with self._retrying:  # new requests wait for a retry, so that they cannot use up the rate limit before it
            pass
        status, response = self._send_once(method, path, body)
        with self._retrying:
            for attempt in range(self._retries):
                if not _is_transient(status):
                    break
                time.sleep(attempt * _RETRY_DELAY)
                status, response = self._send_once(method, path, body, find_active=True)
            self._retries = 0 if _is_transient(status) else _RETRIES
        if status in (http.client.OK, http.client.NO_CONTENT) or (method, status) == ("LIST", http.client.NOT_FOUND):
            return response
        reason = " ".join(response.decode(errors="replace").split())[:200]
        raise BackupError(f"{self._member.name} answered HTTP {status}, {reason}" if status else reason)

    def _send_once(self, method: str, path: str, body: bytes | None, *, find_active: bool = False) -> tuple[int, bytes]:
        """Return status and content of a response; 0 and the reason if there is none."""
        try:
            if find_active:
                self._member, _ = cluster.active(self._settings)
            with self._member.stream(method, path, body, token=self._token, accept=ANY_STATUS) as response:
                return response.status, response.read()
        except BackupError as error:
            return 0, str(error).encode()


def _is_transient(status: int) -> bool:
    """Return whether a later attempt may succeed: no response, a redirect, a rate limit, or an error of the server."""
    return status in (0, http.client.TEMPORARY_REDIRECT, http.client.TOO_MANY_REQUESTS, *range(500, 600))
