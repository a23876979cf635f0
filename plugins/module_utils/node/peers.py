"""Asks the API of another node for its state and its time."""

from __future__ import annotations

import math
import ssl
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ..common import http_client

_TIMEOUT = 3.0  # s
_REQUESTS, _PAUSE = 10, 0.1  # poll for up to one second, to see the server's whole-second timestamp change


@dataclass(frozen=True)
class Peer:
    """The state that another node's API reports.

    Attributes:
        sealed: None if it does not respond.
        clock: seconds that its clock is ahead of this node's, and the possible error in seconds.
    """

    sealed: bool | None = None
    clock: tuple[float, float] | None = None


def ask(member: Mapping[str, str], ca_file: str, limit: float) -> Peer:
    """Query a node. The server reports whole seconds, so repeat until it is clear whether its clock is within the limit.

    Args:
        member: has its `api` (a URL) and its `address`.
        ca_file: the CA of its certificate.
        limit: accepted difference of the clocks, in seconds.
    """
    lower, upper = -math.inf, math.inf
    try:
        for _ in range(_REQUESTS):
            sent, health = time.time(), _health(member, ca_file)
            second = health["server_time_utc"]
            lower, upper = max(lower, second - time.time()), min(upper, second + 1 - sent)
            if not (lower < limit < upper or lower < -limit < upper):
                break
            time.sleep(_PAUSE)
    except (*http_client.FAILURES, KeyError, TypeError):
        return Peer()
    return Peer(bool(health.get("sealed")), ((lower + upper) / 2, abs(upper - lower) / 2))


def _health(member: Mapping[str, str], ca_file: str) -> dict[str, Any]:
    url, trusted = urlsplit(member["api"]), ssl.create_default_context(cafile=ca_file)
    connection = http_client.TlsConnection(url.hostname or "", url.port, trusted, _TIMEOUT, address=member["address"])
    with http_client.request(connection, "GET", "/v1/sys/health") as response:
        return http_client.json_object(response.read())
