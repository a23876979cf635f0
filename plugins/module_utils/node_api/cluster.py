"""Sends requests to cluster members with the backup AppRole, and takes a snapshot from the active node.

A standby of OpenBao answers a snapshot request from its own disk, even when it is cut off from the others. So the request
goes to the node that says it is active, and the snapshot must contain all entries that were committed before.
"""

from __future__ import annotations

import http.client
import json
import shutil
import ssl
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

from ..common import http_client, snapshot_download
from ..common.api_client import ANY_STATUS, ApiClient, Json, approle_credentials
from ..common.backup_errors import BackupError, ForbiddenError
from ..snapshots import snapshots
from .settings import Member, Settings

_TIMEOUT = 10.0  # seconds to connect, and to wait for a response
_AUTHENTICATED_TIMEOUT = 120.0  # seconds to wait for the response to a request with a token


class MemberClient(ApiClient):
    """The API of one member."""

    error, token_timeout = BackupError, _AUTHENTICATED_TIMEOUT

    def __init__(self, settings: Settings, member: Member) -> None:
        self.settings, self.member, self.name = settings, member, member.name

    def _connect(self) -> http_client.TlsConnection:
        return _connection(self.settings, self.member, _TIMEOUT)

    def _no_response(self, _method: str, path: str, error: Exception) -> Exception:
        return BackupError(f"{self.name} ({self.member.url}) did not answer {path}: {error}")

    def _refusal(self, method: str, path: str, status: int, content: Json) -> Exception:
        error = super()._refusal(method, path, status, content)
        return ForbiddenError(str(error)) if status == http.client.FORBIDDEN else error

    @contextmanager
    def snapshot(self, token: str, patience: float) -> Iterator[http.client.HTTPResponse]:
        """Yield the stream of the member's snapshot. See `snapshot_download.Watch` for `patience`.

        Raises:
            GaveWayError: the stream was closed, so that it does not block an election.
            BackupError: the member refused the request, or did not respond.
        """

        def ask_leader(timeout: float) -> tuple[int, bytes]:
            with http_client.request(_connection(self.settings, self.member, timeout), "GET", "/v1/sys/leader") as leader:
                return leader.status, leader.read()

        with (
            snapshot_download.Watch(self.name, ask_leader, patience) as watch,
            self.stream("GET", snapshot_download.PATH, token=token, timeout=snapshot_download.TIMEOUT) as response,
        ):
            watch.attach(response.fileno())
            yield response


def take(settings: Settings, target: Path) -> dict[str, int | str]:
    """Write a snapshot of the cluster to a file. If the active node changes, start again at the new one.

    Returns:
        For the manifest: `taken`, the time of the active node in seconds since the epoch; `index` of the last Raft entry;
        `cluster_id`; `version` of the server; and `node`, the one that sent it.

    Raises:
        BackupError: no node is active, this host has no login or it was refused, or the snapshot is incomplete or old.
    """
    try:
        return snapshot_download.with_retries(partial(_take_once, settings, target), partial(_has_leader, settings))
    except snapshot_download.GaveWayError as error:
        raise BackupError(str(error)) from None


def _has_leader(settings: Settings) -> bool:
    try:
        return bool(active(settings)[0].ask("GET", "sys/leader").get("is_self"))
    except BackupError:
        return False


def _take_once(settings: Settings, target: Path, patience: float) -> dict[str, int | str]:
    login = credentials(settings)
    member, health = active(settings)
    committed = int(member.ask("GET", "sys/leader").get("raft_committed_index") or 0)
    token = member.log_in(login)
    with target.open("wb") as file, member.snapshot(token, patience) as response:
        try:
            shutil.copyfileobj(response, file)
        except (OSError, http.client.HTTPException) as error:
            raise BackupError(f"{member.name} stopped in the middle of the snapshot: {error}") from None
    index = snapshots.check(target)
    if index < committed:
        raise BackupError(f"{member.name} sent an old snapshot: it ends at entry {index}, and {committed} were committed")
    return {
        "taken": int(health["server_time_utc"]),
        "index": index,
        "cluster_id": str(health["cluster_id"]),
        "version": str(health["version"]),
        "node": member.name,
    }


def tree(folder: str, list_folder: Callable[[str], list[str]]) -> Iterator[str]:
    """Yield the paths of all secrets in a folder.

    Args:
        folder: the folder's path, without a trailing slash.
        list_folder: a function that lists a folder. The names of subfolders end with a slash.
    """
    pending = [folder]
    while pending:
        current = pending.pop()
        for name in list_folder(current):
            if name.endswith("/"):
                pending.append(f"{current}/{name[:-1]}")
            else:
                yield f"{current}/{name}"


def credentials(settings: Settings) -> dict[str, str]:
    """Return the AppRole credentials of the service `backup`."""
    try:
        return approle_credentials(settings.directory / "approle")
    except OSError:
        raise BackupError(
            f"{settings.host} has no AppRole credentials. Run egi.secrets.deploy.backup "
            "with OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN set"
        ) from None


def active(settings: Settings) -> tuple[MemberClient, Json]:
    """Return a client of the active node, and that node's health.

    Raises:
        BackupError: no node is active.
    """
    problems, standbys = [], []
    for member in map(partial(MemberClient, settings), settings.members):
        try:
            with member.stream("GET", "sys/health", accept=ANY_STATUS) as response:
                if response.status == http.client.OK:
                    return member, json.loads(response.read())
                standbys += [member] if response.status == http.client.TOO_MANY_REQUESTS else []
        except (BackupError, ValueError) as error:
            problems.append(str(error))
    if leader := _unknown_leader(settings, standbys):
        raise BackupError(f"The active node is {leader}, which {settings.host} does not know yet. Run egi.secrets.site")
    raise BackupError(" ".join(["No node is active.", *problems]))


def _unknown_leader(settings: Settings, standbys: list[MemberClient]) -> str:
    """Return the address of an active node that has joined after the settings were written; empty if there is none."""
    for member in standbys:
        with suppress(BackupError):
            leader = str(member.ask("GET", "sys/leader").get("leader_address") or "")
            if leader not in ["", *(other.url for other in settings.members)]:
                return leader
    return ""


def ssh_family(settings: Settings, name: str) -> str:
    """Return ssh's AddressFamily for a backup receiver, which accepts this host's key only from its declared addresses."""
    with suppress(OSError, UnicodeError):  # ssh itself reports an unknown name
        if own_address := _own_address(settings):
            return "inet6" if ":" in http_client.addresses(name, own_address)[0] else "inet"
    return "any"


def _own_address(settings: Settings) -> str:
    return next((member.peer_address for member in settings.members if member.host == settings.host), "")


def _connection(settings: Settings, member: Member, timeout: float) -> http_client.TlsConnection:
    url, tls_context = urlsplit(member.url), ssl.create_default_context(cafile=settings.directory / "ca.crt")
    if member.host == settings.host and member.listener:
        return http_client.OwnServerConnection(url.hostname or "", member.listener, tls_context, timeout)
    return http_client.TlsConnection(
        url.hostname or "",
        url.port,
        tls_context,
        timeout,
        address=member.address,
        real_address=member.peer_address,
        like=_own_address(settings),
    )
