"""HTTPS and DNS servers on loopback that behave correctly, or have a fault.

Each site has its own address (127.0.0.x), and all use the same port, as behind a generic name. A function defines how a
server handles a connection. Most functions below simulate a fault.
"""

import datetime
import ipaddress
import json
import resource
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Self

import dns.flags
import dns.message
import dns.rcode
import dns.rrset
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from testkit import authority

# Timeout in seconds for everything that must succeed. It is generous, because the machine may be busy.
GENEROUS_TIMEOUT = 60.0
# Seconds for which a hanging server hangs. This is longer than any test may take.
HANG_SECONDS = 2 * GENEROUS_TIMEOUT


class Authority(authority.Authority):
    """A CA in a folder of its own, which creates the TLS contexts of these servers."""

    def __init__(self, directory: Path, name: str = "test CA") -> None:
        own = directory / name.replace(" ", "-")
        own.mkdir()
        super().__init__(own, name)
        self.ca_file = str(self.ca_file)  # as in the checker's settings

    def context(self, *names: str, left: datetime.timedelta = datetime.timedelta(days=1)) -> ssl.SSLContext:
        """Return a TLS context with a certificate for these names. `left`: its remaining lifetime."""
        key = ec.generate_private_key(ec.SECP256R1())
        subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, names[0])])
        alternatives = x509.SubjectAlternativeName([_general(name) for name in names])
        issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key())
        certificate = (
            self._builder(subject, key, left / datetime.timedelta(days=1))
            .add_extension(alternatives, critical=False)
            .add_extension(issuer, critical=False)
            .sign(self._key, hashes.SHA256())
        )
        file = self.directory / f"{names[0]}-{certificate.serial_number}.pem"
        private = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        file.write_bytes(private + certificate.public_bytes(serialization.Encoding.PEM))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(file)
        return context


def _general(name: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(name))
    except ValueError:
        return x509.DNSName(name)


@dataclass(frozen=True)
class Request:
    """An HTTP request.

    Args:
        method: HTTP method.
        path: with the query.
        headers: names in lower case.
        body: as sent.
    """

    method: str
    path: str
    headers: dict[str, str]
    body: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.body)


Behaviour = Callable[["TcpServer", socket.socket], None]
Handler = Callable[[Request], bytes]


@dataclass
class TcpServer:
    """A TCP server that calls `behave` for each connection, in a separate thread.

    Args:
        behave: connection handler, which can be replaced while the server runs.
        address: loopback address.
        port: TCP port, or 0 for any free port.
    """

    behave: Behaviour
    address: str = "127.0.0.1"
    port: int = 0
    requests: list[Request] = field(default_factory=list)
    accepted: int = 0
    stopped: threading.Event = field(default_factory=threading.Event)
    _socket: socket.socket = field(init=False, repr=False)
    _open: list[socket.socket] = field(default_factory=list, repr=False)

    def __enter__(self) -> Self:
        self._socket = socket.socket()
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self._socket.bind((self.address, self.port))
        self._socket.listen(64)
        self.port = self._socket.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopped.set()
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)  # wakes the accept
        self._socket.close()
        for sock in list(self._open):
            with suppress(OSError):
                sock.shutdown(socket.SHUT_RDWR)
            sock.close()

    def _accept(self) -> None:
        while True:
            try:
                connection, _ = self._socket.accept()
            except OSError:
                return
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # as Go's servers do
            self.accepted += 1
            self._open.append(connection)
            threading.Thread(target=self._serve, args=(connection,), daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        with suppress(OSError), connection:
            self.behave(self, connection)
        self._open.remove(connection)


@contextmanager
def frozen(address: str = "127.0.0.1", port: int = 0) -> Iterator[int]:
    """Listen without accepting, like the kernel for a stopped process (SIGSTOP). Yield the port."""
    with socket.socket() as listening:
        listening.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listening.bind((address, port))
        listening.listen(8)
        yield listening.getsockname()[1]


# --- behaviour of a server


def responding(context: ssl.SSLContext, handler: Handler) -> Behaviour:
    """Serve HTTPS, with one request for each connection."""

    def behave(server: TcpServer, connection: socket.socket) -> None:
        with suppress(OSError), context.wrap_socket(connection, server_side=True) as secure:
            request = receive(secure)
            server.requests.append(request)
            secure.sendall(handler(request))
            with suppress(OSError):
                secure.unwrap()

    return behave


def silent(server: TcpServer, _: socket.socket) -> None:
    """Accept, and send nothing."""
    server.stopped.wait(HANG_SECONDS)


def resetting(_: TcpServer, connection: socket.socket) -> None:
    """Reset the connection after the first byte."""
    connection.recv(1)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\x01\0\0\0\0\0\0\0")
    connection.close()


def closing(_: TcpServer, connection: socket.socket) -> None:
    """Close in the middle of the handshake."""
    connection.recv(100)
    connection.close()


def plain_http(_: TcpServer, connection: socket.socket) -> None:
    """Respond with plain HTTP instead of TLS."""
    connection.recv(100)
    connection.sendall(b"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n")
    connection.close()


def half_open(context: ssl.SSLContext, seconds: float = 0.0) -> Behaviour:
    """Send only the first half of the handshake, with `seconds` between two bytes."""

    def behave(server: TcpServer, connection: socket.socket) -> None:
        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        secure = context.wrap_bio(incoming, outgoing, server_side=True)
        while not outgoing.pending:
            incoming.write(connection.recv(4096))
            with suppress(ssl.SSLWantReadError):
                secure.do_handshake()
        flight = outgoing.read()
        for byte in flight[: len(flight) // 2]:
            connection.send(bytes([byte]))
            if seconds and server.stopped.wait(seconds):
                return
        server.stopped.wait(HANG_SECONDS)

    return behave


def after_request(context: ssl.SSLContext, then: Callable[[TcpServer, ssl.SSLSocket], None]) -> Behaviour:
    """Read the request, and then call `then`."""

    def behave(server: TcpServer, connection: socket.socket) -> None:
        with context.wrap_socket(connection, server_side=True) as secure:
            server.requests.append(receive(secure))
            then(server, secure)

    return behave


def never_responding(server: TcpServer, _: ssl.SSLSocket) -> None:
    server.stopped.wait(HANG_SECONDS)


def dripping(text: bytes, seconds: float) -> Callable[[TcpServer, ssl.SSLSocket], None]:
    """Send a response with `seconds` between two bytes."""

    def then(server: TcpServer, secure: ssl.SSLSocket) -> None:
        for byte in text:
            secure.send(bytes([byte]))
            if server.stopped.wait(seconds):
                return

    return then


def endless(server: TcpServer, secure: ssl.SSLSocket) -> None:
    """Send without end."""
    secure.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n")
    while not server.stopped.is_set():
        secure.sendall(b"x" * 65536)


def trickling(server: TcpServer, secure: ssl.SSLSocket) -> None:
    """Send single bytes without end, so fast that a reader never waits."""
    secure.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n")
    while not server.stopped.is_set():
        secure.send(b"x")


def lingering(text: bytes) -> Callable[[TcpServer, ssl.SSLSocket], None]:
    """Respond, and keep the connection open."""

    def then(server: TcpServer, secure: ssl.SSLSocket) -> None:
        secure.sendall(text)
        server.stopped.wait(HANG_SECONDS)

    return then


def cutting(text: bytes) -> Callable[[TcpServer, ssl.SSLSocket], None]:
    """Send a text, and close the connection without a TLS shutdown."""

    def then(_: TcpServer, secure: ssl.SSLSocket) -> None:
        secure.sendall(text)
        secure.shutdown(socket.SHUT_RDWR)

    return then


# --- HTTP


def receive(secure: ssl.SSLSocket) -> Request:
    """Read one request."""
    content = b""
    while b"\r\n\r\n" not in content:
        block = secure.recv(65536)
        if not block:
            raise ConnectionError("no request")
        content += block
    head, _, body = content.partition(b"\r\n\r\n")
    first, *rest = head.decode().split("\r\n")
    headers = {key.lower(): value for key, _, value in (line.partition(": ") for line in rest)}
    while len(body) < int(headers.get("content-length", 0)):
        body += secure.recv(65536)
    method, path, _ = first.split(" ")
    return Request(method, path, headers, body)


def http(status: int, content: Any = "", **headers: str) -> bytes:
    """Return a response. A string is sent as it is, other content as JSON."""
    body = content.encode() if isinstance(content, str) else json.dumps(content).encode()
    lines = [f"{key.replace('_', '-')}: {value}\r\n" for key, value in headers.items()]
    return f"HTTP/1.1 {status} Whatever\r\n{''.join(lines)}Content-Length: {len(body)}\r\n\r\n".encode() + body


# --- DNS

Answerer = Callable[[dns.message.Message], dns.message.Message | bytes | None]


@dataclass
class DnsServer:
    """A DNS server, by UDP and TCP on one port.

    Args:
        answer: returns the response to a query, or None for no response. It can be replaced while the server runs.
        by_tcp: the same for TCP, where that differs.
    """

    answer: Answerer
    by_tcp: Answerer | None = None
    address: str = "127.0.0.1"
    port: int = 0
    questions: list[tuple[str, dns.message.Message]] = field(default_factory=list)
    _sockets: list[socket.socket] = field(default_factory=list)
    ended: threading.Event = field(default_factory=threading.Event)

    def __enter__(self) -> Self:
        while not self._sockets:
            udp, tcp = socket.socket(type=socket.SOCK_DGRAM), socket.socket()
            udp.bind((self.address, self.port))
            try:
                tcp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                tcp.bind((self.address, udp.getsockname()[1]))
            except OSError:  # another process uses this TCP port
                udp.close()
                tcp.close()
                continue
            tcp.listen(8)
            self._sockets = [udp, tcp]
        self.port = udp.getsockname()[1]
        waiting = selectors.DefaultSelector()
        for sock in self._sockets:  # before the thread starts, because a short test may have closed them by then
            waiting.register(sock, selectors.EVENT_READ)
        threading.Thread(target=self._serve, args=(waiting, udp, tcp), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        for sock in self._sockets:
            sock.close()

    def _serve(self, waiting: selectors.BaseSelector, udp: socket.socket, tcp: socket.socket) -> None:
        kept = []
        with waiting:
            while not self.ended.is_set():
                for key, _ in waiting.select(0.02):
                    with suppress(OSError):
                        if key.fileobj is udp:
                            wire, sender = udp.recvfrom(65535)
                            if (response := self._said("udp", wire)) is not None:
                                udp.sendto(response, sender)
                        else:
                            connection, _ = tcp.accept()
                            kept.append(connection)
                            length = int.from_bytes(connection.recv(2), "big")
                            if (response := self._said("tcp", connection.recv(length))) is not None:
                                connection.sendall(len(response).to_bytes(2, "big") + response)

    def _said(self, how: str, wire: bytes) -> bytes | None:
        question = dns.message.from_wire(wire)
        self.questions.append((how, question))
        response = (self.by_tcp or self.answer)(question) if how == "tcp" else self.answer(question)
        return response.to_wire() if isinstance(response, dns.message.Message) else response


def with_addresses(*addresses: str, ttl: int = 60) -> Answerer:
    """Send an authoritative answer with these addresses."""

    def answer(question: dns.message.Message) -> dns.message.Message:
        response = dns.message.make_response(question)
        response.flags |= dns.flags.AA
        if addresses:
            response.answer.append(dns.rrset.from_text_list(question.question[0].name, ttl, "IN", "A", list(addresses)))
        return response

    return answer


def refusing(code: dns.rcode.Rcode) -> Answerer:
    """Respond with a DNS error code."""

    def answer(question: dns.message.Message) -> dns.message.Message:
        response = dns.message.make_response(question)
        response.set_rcode(code)
        return response

    return answer


def truncated(question: dns.message.Message) -> dns.message.Message:
    """Send a DNS response with the truncation flag."""
    response = dns.message.make_response(question)
    response.flags |= dns.flags.AA | dns.flags.TC
    return response


def mute(_: dns.message.Message) -> None:
    """Send no DNS response."""


# --- measuring


@contextmanager
def in_time() -> Iterator[None]:
    """Fail if the code does not end by its own timeout."""
    began = time.monotonic()
    yield
    took = time.monotonic() - began
    assert took < GENEROUS_TIMEOUT, f"it took {took:.2f} s"


def eventually(condition: Callable[[], bool]) -> None:
    """Wait until a condition is true."""
    deadline = time.monotonic() + GENEROUS_TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, f"not so within {GENEROUS_TIMEOUT:g} s"
        time.sleep(0.01)


def with_growing_timeouts(ask: Callable[[float], object], expected: object) -> object:
    """Call `ask` with growing timeouts until it returns the expected result, because the machine may be busy.

    Args:
        ask: takes the timeout in s.
        expected: the expected result.
    """
    for timeout in (0.3, 3.0, GENEROUS_TIMEOUT / 4):
        found = ask(timeout)
        if found == expected:
            break
    return found


def free_port(addresses: Sequence[str]) -> int:
    """Return a TCP port that is free on all of these addresses."""
    while True:
        sockets = [socket.socket() for _ in addresses]
        try:
            port = 0
            for sock, address in zip(sockets, addresses, strict=True):
                sock.bind((address, port))
                port = sock.getsockname()[1]
        except OSError:
            continue
        else:
            return port
        finally:
            for sock in sockets:
                sock.close()


@contextmanager
def full_disk() -> Iterator[None]:
    """Prevent this process from writing files, like a full disk, also for root."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)
