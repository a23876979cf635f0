"""Whether the controller can connect to the ports that users need.

The failover checkers run on members, so they do not notice a firewall that admits only members.
"""

import socket
import ssl
from contextlib import suppress

from ...module_utils.health.facts import Facts
from ...module_utils.health.model import Report

USERS_ACCESS = "the users' access"


def is_reachable(name: str, address: str, port: int, ca_file: str, timeout: float) -> bool:
    """Return whether a port accepts a connection within `timeout` seconds. Without an address, the name is resolved."""
    try:
        connection = socket.create_connection((address or name, port), timeout)
    except OSError:
        return False
    with connection, suppress(OSError):  # without a handshake, the server would log an error
        ssl.create_default_context(cafile=ca_file).wrap_socket(connection, server_hostname=name).close()
    return True


def report(facts: Facts) -> Report:
    """Return a note for each serving node with unreachable ports. It is only a note: the controller may be at fault."""
    notes, affects_users = [], False
    for host in facts.hosts:
        node, state = host["node_id"], host["state"]
        ports = [str(port) for port in host.get("unreachable_ports", ()) if state and state["ports"].get(str(port))]
        if ports and not facts.members[node].sealed:
            notes.append(
                f"This controller cannot reach port {' or '.join(ports)} of {node}, so the users' access to that node is "
                "not checked. Check the firewalls of its site, and the network of this controller."
            )
            affects_users |= not facts.checker or any(name["at"] == host["site"] for name in facts.checker["names"].values())
    return Report(notes=notes, not_checked=[USERS_ACCESS] if affects_users else [])
