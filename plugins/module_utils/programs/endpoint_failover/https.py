"""HTTPS client whose timeout covers the whole request.

The standard library restarts its timeout with each byte, so a server that sends one byte a second could block a check for
minutes. Here sockets do not block, and each wait is limited to the rest of the total time.
"""

from __future__ import annotations

import http.client
import io
import json
import queue
import re
import select
import socket
import ssl
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from typing import Any, TypeVar

from ...common import own_server
from .errors import UnreachableError

T = TypeVar("T")

# In bytes. All expected responses are much shorter.
MAX_RESPONSE = 256 * 1024
_BLOCK = 16 * 1024
_CONTENT_LENGTH_RE = re.compile(rb"\r\ncontent-length:[ \t]*(\d+)[ \t]*\r\n", re.IGNORECASE)
_CHUNKED_ENCODING_RE = re.compile(rb"\r\ntransfer-encoding:[ \t]*chunked[ \t]*\r\n", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Response:
    """An HTTP response.

    Args:
        status: HTTP status.
        body: its body.
    """

    status: int
    body: bytes

    @property
    def json(self) -> dict[str, Any]:
        """The body parsed as JSON; empty if it is not a JSON object."""
        try:
            content = json.loads(self.body)
        except ValueError:
            return {}
        return content if isinstance(content, dict) else {}

    def part(self, *keys: str) -> dict[str, Any]:
        """Return the nested object at these keys; an empty one if there is none."""
        content: Any = self.json
        for key in keys:
            content = content.get(key) if isinstance(content, dict) else None
        return content if isinstance(content, dict) else {}

    @property
    def errors(self) -> str:
        """The server's error messages, on one line."""
        errors = self.json.get("errors")
        return printable("; ".join(str(error) for error in errors)) if isinstance(errors, list) else ""


def tls_context(ca_file: str) -> ssl.SSLContext:
    """Return a TLS context that trusts one CA.

    Args:
        ca_file: PEM file of the CA; empty: the system's CAs.

    Raises:
        OSError: it cannot be read.
    """
    context = ssl.create_default_context(cafile=ca_file or None)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    return context


def printable(text: str) -> str:
    """Return untrusted text as one line without control characters, safe for terminals and logs."""
    return " ".join("".join(char if char.isprintable() else " " for char in text).split())


class Connection:
    """A TLS connection for one request.

    Args:
        address: IP address, or a name to resolve.
        port: TCP port.
        name: the host name for which the certificate must be valid.
        context: TLS context with the trusted CAs.
        timeout: the time limit in seconds, from connecting until the response is complete.
        listeners: the server's listeners, if it runs on this host. The listener with this port is then used instead.

    Raises:
        UnreachableError: no connection (`connect`), or no verified TLS (`tls`).
    """

    def __init__(
        self, address: str, port: int, name: str, context: ssl.SSLContext, timeout: float, *, listeners: Sequence[str] = ()
    ) -> None:
        self._deadline = time.monotonic() + timeout
        self._name = name
        try:
            local = (route for route in map(own_server.route, listeners) if route.port == port)
            tcp = _connect(next(local, own_server.Route(address, port)), self._deadline)
        except (OSError, ValueError, OverflowError) as error:
            raise UnreachableError("connect", _describe(error)) from None
        try:
            tcp.setblocking(False)
            tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._socket = context.wrap_socket(tcp, server_hostname=name, do_handshake_on_connect=False)
        except (OSError, ValueError) as error:
            tcp.close()
            raise UnreachableError("tls", _describe(error)) from None
        try:
            self._run_until_complete(self._socket.do_handshake)
        except (OSError, ValueError) as error:
            self.close()
            raise UnreachableError("tls", _describe(error)) from None

    def close(self) -> None:
        """Close the connection without a TLS shutdown, which could block."""
        with suppress(OSError):
            self._socket.close()

    def validity(self) -> tuple[float, float]:
        """Return the validity period of the server's certificate as (start, end), in seconds since the epoch."""
        certificate = self._socket.getpeercert() or {}
        begins, ends = (ssl.cert_time_to_seconds(str(certificate[field])) for field in ("notBefore", "notAfter"))
        return begins, ends

    def request(self, method: str, path: str, headers: Mapping[str, str], body: bytes = b"") -> Response:
        """Send the request and return the response.

        Args:
            method: HTTP method.
            path: the URL-quoted path, with a leading slash.
            headers: additional headers.
            body: request body.

        Raises:
            UnreachableError: no response in time (`answer`). The request may have been carried out.
        """
        lines = [
            f"{method} {path} HTTP/1.1",
            f"Host: {self._name}",
            "Connection: close",
            f"Content-Length: {len(body)}",
            *(f"{key}: {value}" for key, value in headers.items()),
        ]
        if any("\r" in line or "\n" in line for line in lines):
            raise UnreachableError("answer", "a line break in a token or name")
        try:
            self._send("\r\n".join([*lines, "", ""]).encode() + body)
            return self._receive()
        except http.client.HTTPException as error:
            raise UnreachableError("answer", f"no HTTP ({type(error).__name__})") from None
        except (OSError, ValueError) as error:
            raise UnreachableError("answer", _describe(error)) from None
        finally:
            self.close()

    def _send(self, content: bytes) -> None:
        unsent = memoryview(content)

        def send() -> int:
            return self._socket.send(unsent)

        while unsent:
            unsent = unsent[self._run_until_complete(send) :]

    def _receive(self) -> Response:
        content = bytearray()
        while not _is_complete(content) and (block := self._run_until_complete(self._receive_block)):
            content += block
            if len(content) > MAX_RESPONSE:
                raise ValueError(f"a response of more than {MAX_RESPONSE // 1024} kB")
        if b"\r\n\r\n" not in content:
            raise ValueError("an incomplete response" if content else "closed without a response")
        response = http.client.HTTPResponse(_ReceivedBytes(bytes(content)))  # type: ignore[arg-type]  # it only calls makefile
        response.begin()
        return Response(response.status, response.read())

    def _receive_block(self) -> bytes:
        try:
            return self._socket.recv(_BLOCK)
        except (ssl.SSLZeroReturnError, ssl.SSLEOFError):
            return b""  # treat this as EOF; http.client detects a truncated response from its declared length

    def _run_until_complete(self, step: Callable[[], T]) -> T:
        """Retry a non-blocking TLS operation until it completes or the deadline passes. Return its result."""
        while True:
            # Check the deadline here as well as in `_wait`, which is never called if the server sends continuously.
            if time.monotonic() > self._deadline:
                raise TimeoutError
            try:
                return step()
            except ssl.SSLWantReadError:
                self._wait(select.POLLIN)
            except ssl.SSLWantWriteError:
                self._wait(select.POLLOUT)

    def _wait(self, event: int) -> None:
        seconds_left = self._deadline - time.monotonic()
        poll = select.poll()
        poll.register(self._socket, event)
        if seconds_left <= 0 or not poll.poll(seconds_left * 1000):
            raise TimeoutError


def _connect(route: own_server.Route, deadline: float) -> socket.socket:
    """Return a connection to the first address that accepts one.

    IPv4 comes first, because every site has it. The timeout is split among the addresses, so one cannot use all of it.
    """
    errors: list[OSError] = []
    addresses = _resolve(route.address, route.port, deadline - time.monotonic())
    for family, kind, protocol, _, socket_address in sorted(addresses, key=lambda info: info[0] != socket.AF_INET):
        seconds_left = deadline - time.monotonic()
        if seconds_left <= 0:
            raise TimeoutError
        try:
            with ExitStack() as cleanup:
                tcp = cleanup.enter_context(socket.socket(family, kind, protocol))
                tcp.settimeout(seconds_left / (len(addresses) - len(errors)))
                if route.source:
                    tcp.bind((route.source, 0))
                tcp.connect(socket_address)
                cleanup.pop_all()
                return tcp
        except OSError as error:
            errors.append(error)
    raise errors[0]


def _resolve(address: str, port: int, seconds: float) -> Sequence[tuple[Any, ...]]:
    """Call `getaddrinfo` with a timeout. It has none of its own, so host names are resolved in a thread."""
    with suppress(socket.gaierror):
        return socket.getaddrinfo(address, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    results: queue.SimpleQueue[Sequence[tuple[Any, ...]] | Exception] = queue.SimpleQueue()

    def resolve() -> None:
        try:
            results.put(socket.getaddrinfo(address, port, type=socket.SOCK_STREAM))
        except (OSError, ValueError) as error:
            results.put(error)

    threading.Thread(target=resolve, daemon=True).start()
    try:
        result = results.get(timeout=seconds)
    except queue.Empty:
        raise TimeoutError from None
    if isinstance(result, Exception):
        raise result
    return result


def _is_complete(content: bytes | bytearray) -> bool:
    """Whether the whole response has arrived, by Content-Length or last chunk. Some servers do not close the connection."""
    head, end, body = content.partition(b"\r\n\r\n")
    if not end:
        return False
    length = _CONTENT_LENGTH_RE.search(head + b"\r\n")
    if length:
        return len(body) >= int(length[1])
    return bool(_CHUNKED_ENCODING_RE.search(head + b"\r\n")) and (b"\r\n" + body).endswith(b"\r\n0\r\n\r\n")


class _ReceivedBytes:
    """A fake socket from which http.client parses a response that was already received."""

    def __init__(self, content: bytes) -> None:
        self._content = content

    def makefile(self, *_: object, **__: object) -> io.BytesIO:
        return io.BytesIO(self._content)


def _describe(error: BaseException) -> str:
    """Return the reason of an error in a few words."""
    if isinstance(error, TimeoutError):
        return "no answer in time"
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"certificate: {error.verify_message.rstrip('.')}"
    if isinstance(error, ssl.SSLError):
        return (error.reason or "TLS failed").lower().replace("_", " ")
    if isinstance(error, OSError) and error.strerror:
        return error.strerror.lower()
    return str(error) or type(error).__name__
