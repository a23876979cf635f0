"""Updates of generic names, as the checkers send them."""

import base64
import http.client
import socket
from dataclasses import dataclass
from urllib.parse import urlencode

from testkit.lab.hosts import Lab

NAME = "vault.services.lab.test"
DYNDNS, DYNDNS_NAME = "dyndns-iisas", "dyndns-iisas.lab.test"


@dataclass(frozen=True)
class DynDnsResponse:
    """Response of the DynDNS server."""

    status: int
    body: str


def update(
    lab: Lab, address: str, *, name: str = NAME, user: str = NAME, secret: str = "", path: str = "/nic/update"
) -> DynDnsResponse:
    """Send an update like a checker."""
    secret = secret or lab.secret(f"dyndns/{user}.secret").strip()
    raw = socket.create_connection((lab.addresses[DYNDNS], 443), timeout=30)
    connection = http.client.HTTPSConnection(DYNDNS_NAME, timeout=30, context=lab.trust)
    connection.sock = lab.trust.wrap_socket(raw, server_hostname=DYNDNS_NAME)
    credentials = base64.b64encode(f"{user}:{secret}".encode()).decode()
    query = urlencode({"hostname": name, "myip": address})
    connection.request("GET", f"{path}?{query}", headers={"Authorization": f"Basic {credentials}"})
    response = connection.getresponse()
    return DynDnsResponse(response.status, response.read().decode())
