"""How a program on a node reaches the server of that node.

Behind a floating address, a node may not reach its own public address. So programs connect inside the host, from `SOURCE`,
and their AppRoles accept that address. They do not accept 127.0.0.1: requests that a proxy or an SSH tunnel on the node
passes on come from there. The kernel drops packets from the network that claim a loopback address, and a standby forwards
each request with the address of its client.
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
    # SOURCE is IPv4, so it cannot reach a listener on a specific IPv6 address. The kernel then uses that address instead.
    return Route(address, int(port), "" if ":" in address else SOURCE)


def refuses_source(reasons: str) -> bool:
    """Whether a login was refused for its address. The AppRoles of release 1.1.0 do not accept `SOURCE`.

    Args:
        reasons: the errors in the server's response, which has no other field for this.
    """
    return "CIDR restrictions" in reasons
