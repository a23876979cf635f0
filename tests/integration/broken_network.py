"""Faults between a client and a real server, on loopback. Each yields a TCP port."""

from __future__ import annotations

import http.client
import http.server
import select
import socket
import ssl
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from tests.integration.servers import LOOPBACK, Authority, Server
from tests.tls_services import context_of, serving

# As sitecustomize.py of a client: it resolves no name outside this machine, and waits for ever for hangs.test.
RESOLVER = """
import socket, threading
original = socket.getaddrinfo
def getaddrinfo(host, *arguments, **options):
    if host == "hangs.test":
        threading.Event().wait()
    if host not in ("localhost", "127.0.0.1"):
        raise socket.gaierror(socket.EAI_NONAME, "unknown name")
    return original("127.0.0.1", *arguments, **options)
socket.getaddrinfo = getaddrinfo
"""


@contextmanager
def silent() -> Iterator[int]:
    """A host that drops packets: the kernel does that when the queue of a port is full."""
    with socket.create_server((LOOPBACK, 0), backlog=0) as listener, socket.create_connection(listener.getsockname()):
        yield listener.getsockname()[1]


class Relay(http.server.ThreadingHTTPServer):
    """Passes requests on to a server, as a standby does.

    Attributes:
        seen: the path of each request.
        spoiled: the first request with this in its path gets the fault.
        fault: `unsent` drops the request, `lost` drops the answer, `redirect` names the server in place of the answer.
    """

    def __init__(self, target: Server) -> None:
        super().__init__((LOOPBACK, 0), _Relaying)
        self.target, self.trust = target, ssl.create_default_context(cafile=target.ca_file)
        self.seen: list[str] = []
        self.spoiled, self.fault = "", ""


class _Relaying(http.server.BaseHTTPRequestHandler):
    server: Relay

    def do_GET(self) -> None:
        relay, fault = self.server, ""
        relay.seen.append(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if relay.spoiled and relay.spoiled in self.path:
            relay.spoiled, fault = "", relay.fault
        if fault == "unsent":
            return
        onward = http.client.HTTPSConnection("localhost", relay.target.port, context=relay.trust, timeout=20)
        onward.request(self.command, self.path, body, dict(self.headers))
        answer = onward.getresponse()
        content = answer.read()
        onward.close()
        if fault == "lost":
            return
        self.send_response(307 if fault else answer.status)
        self.send_header("Location", f"https://localhost:{relay.target.port}{self.path}")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET  # noqa: N815


@contextmanager
def relay(target: Server, authority: Authority, name: str = "localhost") -> Iterator[Relay]:
    """Run a `Relay` with a certificate for a name."""
    made = Relay(target)
    made.socket = context_of(authority, name).wrap_socket(made.socket, server_side=True, do_handshake_on_connect=False)
    with serving(made):
        yield made


class _Tunnel(http.server.BaseHTTPRequestHandler):
    def do_CONNECT(self) -> None:
        with ExitStack() as stack, suppress(OSError):
            onward = stack.enter_context(socket.create_connection((LOOPBACK, int(self.path.rpartition(":")[2]))))
            self.send_response(200)
            self.end_headers()
            other = {onward: self.connection, self.connection: onward}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)


@contextmanager
def proxy() -> Iterator[int]:
    """A proxy for HTTPS, for which every name is this machine."""
    with serving(http.server.ThreadingHTTPServer((LOOPBACK, 0), _Tunnel)) as made:
        yield made.server_port
