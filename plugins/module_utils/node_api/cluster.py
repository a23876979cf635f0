"""Sends requests to cluster members with the backup AppRole, and takes a snapshot from the active node.

A standby of OpenBao answers a snapshot request from its own disk, even when it is cut off from the others. So the request
goes to the node that says it is active, and the snapshot must contain all entries that were committed before.
"""

from __future__ import annotations

import http.client
import json
import shutil
import ssl
from collections.abc import Callable, Container, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ..common import approle, http_client, snapshot_download
from ..common.backup_errors import BackupError, ForbiddenError
from ..snapshots import snapshots
from .settings import Member, Settings

_TIMEOUT = 10.0  # seconds to connect, and to wait for a response
_AUTHENTICATED_TIMEOUT = 120.0  # seconds to wait for the response to a request with a token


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
        return bool(ask(settings, active(settings)[0], "GET", "sys/leader").get("is_self"))
    except BackupError:
        return False


def _take_once(settings: Settings, target: Path, patience: float) -> dict[str, int | str]:
    approle_credentials = credentials(settings)
    member, health = active(settings)
    committed = int(ask(settings, member, "GET", "sys/leader").get("raft_committed_index") or 0)
    token = approle.log_in(partial(ask, settings, member), approle_credentials)
    with target.open("wb") as file, snapshot(settings, member, token, patience) as response:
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


@contextmanager
def snapshot(settings: Settings, member: Member, token: str, patience: float) -> Iterator[http.client.HTTPResponse]:
    """Yield the stream of a member's snapshot. See `snapshot_download.Watch` for `patience`.

    Raises:
        GaveWayError: the stream was closed, so that it does not block an election.
        BackupError: the member refused the request, or did not respond.
    """

    def ask_leader(timeout: float) -> tuple[int, bytes]:
        with http_client.request(_connection(settings, member, timeout), "GET", "/v1/sys/leader") as leader:
            return leader.status, leader.read()

    with (
        snapshot_download.Watch(member.name, ask_leader, patience) as watch,
        request(settings, member, "GET", snapshot_download.PATH, token=token, timeout=snapshot_download.TIMEOUT) as response,
    ):
        watch.attach(response.fileno())
        yield response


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
        return approle.credentials(settings.directory / "approle")
    except OSError:
        raise BackupError(
            f"{settings.host} has no AppRole credentials. Run egi.secrets.deploy.backup "
            "with OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN set"
        ) from None


def active(settings: Settings) -> tuple[Member, dict[str, Any]]:
    """Return the active node and its health.

    Raises:
        BackupError: no node is active.
    """
    problems, standbys = [], []
    for member in settings.members:
        try:
            with request(settings, member, "GET", "sys/health", accept=range(600)) as response:
                if response.status == http.client.OK:
                    return member, json.loads(response.read())
                standbys += [member] if response.status == http.client.TOO_MANY_REQUESTS else []
        except (BackupError, ValueError) as error:
            problems.append(str(error))
    if leader := _unknown_leader(settings, standbys):
        raise BackupError(f"The active node is {leader}, which {settings.host} does not know yet. Run egi.secrets.site")
    raise BackupError(" ".join(["No node is active.", *problems]))


def _unknown_leader(settings: Settings, standbys: list[Member]) -> str:
    """Return the address of an active node that has joined after the settings were written; empty if there is none."""
    for member in standbys:
        with suppress(BackupError, ValueError):
            leader = str(ask(settings, member, "GET", "sys/leader").get("leader_address") or "")
            if leader not in ["", *(other.url for other in settings.members)]:
                return leader
    return ""


def ask(settings: Settings, member: Member, method: str, path: str, body: Mapping[str, str] | None = None) -> dict[str, Any]:
    """Send a request, and return the JSON response."""
    with request(settings, member, method, path, body) as response:
        content: dict[str, Any] = json.loads(response.read())
        return content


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


@contextmanager
def request(
    settings: Settings,
    member: Member,
    method: str,
    path: str,
    body: Mapping[str, Any] | bytes | None = None,
    *,
    token: str = "",
    accept: Container[int] = range(200, 300),
    timeout: float = 0.0,
) -> Iterator[http.client.HTTPResponse]:
    """Send a request to a member, and yield its response. A body of bytes is sent as it is.

    `timeout` replaces the default number of seconds to wait for the response.

    Raises:
        BackupError: there is no response, or its status is not in `accept`.
    """
    connection = _connection(settings, member, _TIMEOUT)
    target, response_timeout = http_client.api_path(path), timeout or (_AUTHENTICATED_TIMEOUT if token else _TIMEOUT)
    try:
        with http_client.request(connection, method, target, body, token=token, patience=response_timeout) as response:
            if response.status not in accept:
                reasons = http_client.reasons(http_client.json_object(response.read()))
                error_type = ForbiddenError if response.status == http.client.FORBIDDEN else BackupError
                raise error_type(f"{member.name} refused {path}: HTTP {response.status}, {reasons}")
            yield response
    except http_client.FAILURES as error:
        raise BackupError(f"{member.name} ({member.url}) did not answer {path}: {error}") from None
