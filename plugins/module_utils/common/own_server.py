"""Chooses the addresses with which a program on a node connects to the local server.

Behind a floating address, a node may not reach its own public address. So programs connect inside the host, from `SOURCE`,
and their AppRoles accept that address. They do not accept 127.0.0.1, which is the source of requests through a local proxy
or SSH tunnel. Remote clients cannot spoof `SOURCE`: the kernel drops packets from the network that claim a loopback address,
and a standby forwards each request with the address of its client.
"""

from __future__ import annotations

from dataclasses import dataclass

SOURCE = "127.82.0.1"


@dataclass(frozen=True)
class Route:
    """The two ends of a connection.

    Attributes:
        address: IP address or name to connect to.
        port: TCP port.
        source: IP address to connect from; empty: the kernel chooses it.
    """

    address: str
    port: int
    source: str = ""


def route(listener: str) -> Route:
    """Return the route to a listener of this host's server.

    Args:
        listener: as in the server's configuration, such as `[::]:8200`.

    Raises:
        ValueError: it has no port.
    """
    address, _, port = listener.rpartition(":")
    address = address.strip("[]")
    if address in ("", "::", "0.0.0.0"):  # noqa: S104 - nothing is bound here
        address = "127.0.0.1"
    # SOURCE is IPv4. For a listener on a specific IPv6 address, let the kernel choose the source: the same IPv6 address.
    return Route(address, int(port), "" if ":" in address else SOURCE)
