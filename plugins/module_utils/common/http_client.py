"""Sends one HTTP request over a Unix socket or TCP, without proxies, redirects or retries.

A timeout applies to each step, such as one read. The failover checker has its own client, which limits the whole request.
"""

from __future__ import annotations

import ipaddress
import json
import socket
import ssl
import struct
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from pathlib import Path
from typing import Any
from urllib.parse import quote

from . import own_server

FAILURES = (OSError, HTTPException, ValueError)  # raised by a request, or by parsing its response as JSON
_PEER_CREDENTIALS_STRUCT = struct.Struct("3i")  # pid, uid, gid: unix(7)

Body = Mapping[str, Any] | bytes | Path | None


class UnixConnection(HTTPConnection):
    """A connection to a Unix socket.

    Attributes:
        pid: the process that listens there; 0 before the request.
    """

    def __init__(self, path: Path, seconds: float) -> None:
        super().__init__("localhost", timeout=seconds)
        self._path, self.pid = path, 0

    def connect(self) -> None:
        """Connect to the socket."""
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(str(self._path))
        self.pid = _PEER_CREDENTIALS_STRUCT.unpack(
            self.sock.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, _PEER_CREDENTIALS_STRUCT.size)
        )[0]


class TlsConnection(HTTPSConnection):
    """A TLS connection to an address, which verifies the certificate against a separate host name.

    Args:
        name: the host name that the certificate must have.
        port: the TCP port; None means 443.
        trusted: the TLS context with the trusted CAs.
        seconds: the timeout.
        address: the address to connect to. If empty, the name is resolved.
        real_address: replaces a loopback address, such as that of a tunnel on the controller.
        like: a local address whose IP version is tried first. See `addresses`.
    """

    def __init__(
        self,
        name: str,
        port: int | None,
        trusted: ssl.SSLContext,
        seconds: float,
        *,
        address: str = "",
        real_address: str = "",
        like: str = "",
    ) -> None:
        super().__init__(name, port or self.default_port, timeout=seconds, context=trusted)
        self._trusted, self._address, self._real_address = trusted, address or name, real_address
        self._like = like

    def connect(self) -> None:
        """Connect, and make the handshake."""
        self.sock = self._open()
        if self._real_address and ipaddress.ip_address(self.sock.getpeername()[0]).is_loopback:
            self.sock.close()
            self.sock = socket.create_connection((self._real_address, self.port), self.timeout)
        self.sock = self._trusted.wrap_socket(self.sock, server_hostname=self.host)

    def _open(self) -> socket.socket:
        errors = []
        for address in addresses(self._address, self._like):
            try:
                return socket.create_connection((address, self.port), self.timeout)
            except OSError as error:
                errors.append(error)
        raise errors[0]


class OwnServerConnection(TlsConnection):
    """A connection to the server on this host, which stays inside the host. See `own_server.route` for `listener`."""

    def __init__(self, name: str, listener: str, trusted: ssl.SSLContext, seconds: float) -> None:
        self._route = own_server.route(listener)
        super().__init__(name, self._route.port, trusted, seconds)

    def _open(self) -> socket.socket:
        source = (self._route.source, 0) if self._route.source else None
        return socket.create_connection((self._route.address, self.port), self.timeout, source)


def addresses(name: str, like: str) -> list[str]:
    """Return the IP addresses of a name, in the order in which to try them.

    Args:
        name: a host name or an IP address.
        like: the local address to which this host's AppRole is bound. Addresses of the same IP version come first.
            If empty, the resolver's order is kept.

    Raises:
        OSError: the name cannot be resolved.
    """
    resolved = [str(info[4][0]) for info in socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)]
    return sorted(resolved, key=lambda address: bool(like) and (":" in address) != (":" in like))


@contextmanager
def request(
    connection: HTTPConnection,
    method: str,
    target: str,
    body: Body = None,
    *,
    token: str = "",
    patience: float = 0.0,
    wrap_ttl: str = "",
) -> Iterator[HTTPResponse]:
    """Send a request, and yield the response, whatever its status. If there is no response, raise one of `FAILURES`.

    Args:
        connection: it is closed afterwards.
        method: HTTP method.
        target: path and query, such as `api_path` returns.
        body: a mapping is sent as JSON. Bytes and the content of a file are sent as they are.
        token: an OpenBao or Vault token.
        patience: the response timeout in seconds; 0 keeps the connection's timeout.
        wrap_ttl: asks for a wrapped response with this lifetime, such as 10m.
    """
    headers = {"X-Vault-Request": "true"} | ({"X-Vault-Token": token} if token else {})
    headers |= {"X-Vault-Wrap-TTL": wrap_ttl} if wrap_ttl else {}
    with closing(connection), ExitStack() as stack:
        if isinstance(body, Mapping):
            headers["Content-Type"] = "application/merge-patch+json" if method == "PATCH" else "application/json"
            body = json.dumps(body).encode()
        if isinstance(body, Path):
            headers["Content-Length"] = str(body.stat().st_size)
        connection.request(method, target, stack.enter_context(body.open("rb")) if isinstance(body, Path) else body, headers)
        if patience:
            connection.sock.settimeout(patience)
        yield stack.enter_context(connection.getresponse())


def api_path(path: str) -> str:
    """Return the URL path for an API path. It is quoted, because a secret's name can contain any character."""
    # Escape double slashes: a//b is a valid name, but the server would redirect the unescaped path to a/b.
    return "/v1/" + quote(path).replace("//", "/%2F")


def json_object(content: bytes) -> dict[str, Any]:
    """Return the JSON object of a response; empty if it has no content.

    Raises:
        ValueError: the content is not a JSON object.
    """
    parsed = json.loads(content or b"{}")
    if not isinstance(parsed, dict):
        raise ValueError("the answer is not a JSON object")
    return parsed


def reasons(response: Mapping[str, Any]) -> str:
    """Return the errors in a response of the server, in one line."""
    return "; ".join(" ".join(str(error).split()) for error in response.get("errors") or []) or "no reason given"
