"""Simulates network faults between a client and a real server, on loopback."""

import http.client
import http.server
import queue
import select
import socket
import socketserver
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from testkit.authority import Authority
from testkit.local.servers import LOOPBACK, Server
from testkit.tls_services import context_of, serving

# A sitecustomize.py for clients: lookups of external names fail, and a lookup of hangs.test never returns.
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
    """Simulate a host that drops packets. The kernel drops them when the listen queue of a port is full."""
    with socket.create_server((LOOPBACK, 0), backlog=0) as listener, socket.create_connection(listener.getsockname()):
        yield listener.getsockname()[1]


class Relay(http.server.ThreadingHTTPServer):
    """Passes requests on to a server, as a standby does.

    Attributes:
        seen: the path of each request.
        fault_on: the first request with this in its method and path gets the fault.
        fault: `unsent` drops the request, `lost` drops the response, `redirect` redirects to the server,
            `hangs` sends nothing until the relay is closed.
    """

    request_queue_size = 64

    def __init__(self, target: Server) -> None:
        super().__init__((LOOPBACK, 0), _Relaying)
        self.target, self.trust = target, ssl.create_default_context(cafile=target.ca_file)
        self.seen: list[str] = []
        self.fault_on, self.fault = "", ""
        self.closed = threading.Event()

    def server_close(self) -> None:
        self.closed.set()
        super().server_close()


class _Relaying(http.server.BaseHTTPRequestHandler):
    server: Relay

    def do_GET(self) -> None:
        relay, fault = self.server, ""
        relay.seen.append(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if relay.fault_on and relay.fault_on in self.requestline:
            relay.fault_on, fault = "", relay.fault
        if fault == "hangs":
            relay.closed.wait()
        if fault in ("unsent", "hangs"):
            return
        onward = http.client.HTTPSConnection("localhost", relay.target.port, context=relay.trust, timeout=20)
        onward.request(self.command, self.path, body, dict(self.headers))
        response = onward.getresponse()
        content = response.read()
        onward.close()
        if fault == "lost":
            return
        self.send_response(307 if fault else response.status)
        self.send_header("Location", f"https://localhost:{relay.target.port}{self.path}")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET  # noqa: N815

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def relay(target: Server, authority: Authority, name: str = "localhost") -> Iterator[Relay]:
    """Run a `Relay` with a certificate for a name."""
    relay = Relay(target)
    relay.socket = context_of(authority, name).wrap_socket(relay.socket, server_side=True, do_handshake_on_connect=False)
    with serving(relay):
        yield relay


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
    """Run an HTTPS proxy that resolves every name to this machine."""
    with serving(http.server.ThreadingHTTPServer((LOOPBACK, 0), _Tunnel)) as server:
        yield server.server_port


class Link(socketserver.ThreadingTCPServer):
    """Passes TCP connections on to a port, and counts them. Each direction is delayed by half of `round_trip` seconds."""

    daemon_threads, request_queue_size = True, 64

    def __init__(self, target: int, round_trip: float) -> None:
        super().__init__((LOOPBACK, 0), socketserver.BaseRequestHandler)
        self.target, self.round_trip, self.port, self.connections = target, round_trip, self.server_address[1], 0

    def finish_request(self, request: Any, client_address: object) -> None:
        self.connections += 1
        time.sleep(self.round_trip)  # TCP's handshake
        under_way: queue.Queue[tuple[float, socket.socket, bytes] | None] = queue.Queue()

        def deliver() -> None:
            with suppress(OSError):
                for due, receiver, data in iter(under_way.get, None):
                    time.sleep(max(0, due - time.monotonic()))
                    receiver.sendall(data)

        with socket.create_connection((LOOPBACK, self.target)) as onward:
            other, delivery = {onward: request, request: onward}, threading.Thread(target=deliver, daemon=True)
            for sock in other:
                sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            delivery.start()
            with suppress(OSError):
                while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                    under_way.put((time.monotonic() + self.round_trip / 2, other[ready], data))
            under_way.put(None)
            delivery.join()


@contextmanager
def link(target: int, round_trip: float = 0) -> Iterator[Link]:
    """Run a `Link`."""
    with serving(Link(target, round_trip)) as server:
        yield server
