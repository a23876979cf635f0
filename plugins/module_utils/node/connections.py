"""Detects a firewall between two hosts, even if no server listens on the port yet.

A host responds with a TCP reset if nothing listens on a port. A firewall drops the packet, or responds with ICMP.
A firewall that responds with a reset is not found.
"""

from __future__ import annotations

import socket
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

OPEN, CLOSED, BLOCKED, UNKNOWN = "open", "closed", "blocked", "unknown"
_TIMEOUT = 8.0  # seconds, in which Linux sends the SYN packet at least four times
# connect() gives the same errno for an ICMP rejection as for a TCP reset. Linux's IP_RECVERR and IPV6_RECVERR queue the ICMP
# error, so that the two can be told apart. See ip(7).
_RECVERR_SOCKET_OPTIONS = {socket.AF_INET: (socket.IPPROTO_IP, 11), socket.AF_INET6: (socket.IPPROTO_IPV6, 25)}


def states(targets: Sequence[tuple[Sequence[str], int]]) -> list[str]:
    """Probe all targets in parallel. A target is a pair: the addresses or names of one host, and a TCP port.

    Returns:
        For each, the state at the first address that responds. BLOCKED if none does, UNKNOWN if no name resolves.
    """
    with ThreadPoolExecutor(len(targets) or 1) as pool:
        return list(pool.map(lambda target: _state(*target), targets))


def _state(names: Sequence[str], port: int) -> str:
    state = UNKNOWN
    for name in names:
        try:
            found = socket.getaddrinfo(name, port, type=socket.SOCK_STREAM)
        except (OSError, UnicodeError):
            continue
        for family, _, _, _, address in found:
            try:
                with socket.socket(family) as probe:
                    state = _connect(probe, address)
            except OSError:
                state = BLOCKED
            if state != BLOCKED:
                return state
    return state


def _connect(probe: socket.socket, address: tuple[object, ...]) -> str:
    linux = sys.platform == "linux"
    if linux:
        probe.setsockopt(*_RECVERR_SOCKET_OPTIONS[probe.family], 1)
    probe.settimeout(_TIMEOUT)
    try:
        probe.connect(address)
    except ConnectionRefusedError:
        return BLOCKED if linux and _has_icmp_error(probe) else CLOSED
    return OPEN


def _has_icmp_error(probe: socket.socket) -> bool:
    probe.settimeout(0)
    try:
        probe.recv(1, socket.MSG_ERRQUEUE)
    except OSError:
        return False
    return True
