"""Client for the server on this host, through its Unix socket."""

from __future__ import annotations

import mmap
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ...common.api_client import ANY_STATUS, ApiClient
from ...common.http_client import UnixConnection
from .errors import UnsealError

_TIMEOUT = 60.0  # seconds; the request with the last share is slow while the host is busy booting


class _Server(ApiClient):
    error = UnsealError

    def __init__(self, socket: Path) -> None:
        self.connection = UnixConnection(socket, _TIMEOUT)

    def _connect(self) -> UnixConnection:
        return self.connection

    def _no_response(self, _method: str, path: str, error: Exception) -> Exception:
        return UnsealError(f"The server did not answer {path} ({type(error).__name__}).")


@dataclass(frozen=True)
class SealStatus:
    """The server's process id, whether it is sealed, and the threshold and the number of shares that it reports."""

    pid: int
    sealed: bool
    numbers: tuple[int, int]


def seal_status(path: Path) -> SealStatus | None:
    """Return the state of the server; None if it does not respond."""
    server = _Server(path)
    try:
        response = server.ask("GET", "sys/seal-status")
    except UnsealError:
        return None
    return SealStatus(server.connection.pid, response["sealed"], (response["t"], response["n"])) if response else None


def unseal(path: Path, shares: Sequence[str]) -> bool:
    """Start a new attempt, and send shares. Return whether they have unsealed the server.

    Raises:
        UnsealError: the server does not respond.
    """
    server = _Server(path)
    server.send("PUT", "sys/unseal", {"reset": True}, accept=ANY_STATUS)
    for share in shares:
        _, response = server.send("PUT", "sys/unseal", {"key": share}, accept=ANY_STATUS)
        if response.get("sealed") is False:
            return True
    return False


def raft_members(path: Path) -> list[str]:
    """Return the Raft node ids of the cluster; empty unless the server is active.

    Use the JSON metrics, which cover only the last ten seconds. The Prometheus format would still list a removed node.
    """
    try:
        gauges = _Server(path).ask("GET", "sys/metrics").get("Gauges") or []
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
