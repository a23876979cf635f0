"""Client for the server on this host, through its Unix socket."""

from __future__ import annotations

import json
import mmap
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any

from ...common import http_client
from .errors import UnsealError

_TIMEOUT = 60.0  # seconds; the request with the last share is slow while the host is busy booting


@dataclass(frozen=True)
class SealStatus:
    """The server's process id, whether it is sealed, and the threshold and the number of shares that it reports."""

    pid: int
    sealed: bool
    numbers: tuple[int, int]


def seal_status(path: Path) -> SealStatus | None:
    """Return the state of the server; None if it does not respond."""
    try:
        pid, status, response = _request(path, "GET", "sys/seal-status")
    except UnsealError:
        return None
    return SealStatus(pid, response["sealed"], (response["t"], response["n"])) if status == HTTPStatus.OK else None


def unseal(path: Path, shares: Sequence[str]) -> bool:
    """Start a new attempt, and send shares. Return whether they have unsealed the server.

    Raises:
        UnsealError: the server does not respond.
    """
    _request(path, "PUT", "sys/unseal", {"reset": True})
    for share in shares:
        _, _, response = _request(path, "PUT", "sys/unseal", {"key": share})
        if response.get("sealed") is False:
            return True
    return False


def raft_members(path: Path) -> list[str]:
    """Return the Raft node ids of the cluster; empty unless the server is active.

    Use the JSON metrics, which cover only the last ten seconds. The Prometheus format would still list a removed node.
    """
    try:
        gauges = _request(path, "GET", "sys/metrics")[2].get("Gauges") or []
    except UnsealError:
        return []
    return sorted(gauge["Labels"]["node_id"] for gauge in gauges if gauge["Name"].endswith(".autopilot.node.healthy"))


def has_raft_data(log: Path) -> bool:
    """Return whether the server was ever a member of a cluster. node/state.py uses the same test."""
    try:
        with log.open("rb") as handle, mmap.mmap(handle.fileno(), 0, access=mmap.ACCESS_READ) as content:
            return content.find(b"CurrentTerm") >= 0
    except (FileNotFoundError, ValueError):  # missing or empty
        return False


def _request(
    path: Path, method: str, endpoint: str, body: Mapping[str, Any] | None = None
) -> tuple[int, int, dict[str, Any]]:
    """Return the server's process id, the HTTP status, and the response body."""
    connection = http_client.UnixConnection(path, _TIMEOUT)
    try:
        with http_client.request(connection, method, http_client.api_path(endpoint), body) as response:
            return connection.pid, response.status, json.loads(response.read())
    except http_client.FAILURES as error:
        raise UnsealError(f"The server did not answer {endpoint} ({type(error).__name__}).") from None
