"""Sends requests to an available node over persistent connections. See docs/client.md#client-side-failover."""

from __future__ import annotations

import http.client
import queue
import random
import select
import ssl
import threading
import time
from contextlib import suppress
from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import quote, urlsplit

from .messages import inform
from .proxies import Proxy, ProxyError, proxy_for
from .version import VERSION

HEAD_START = 0.5  # seconds to wait for the last working address before also trying the others
PATIENCE = 15  # timeout in seconds for finding a working address; long enough for a leader election
PROOF_LIFETIME = 0.05  # seconds for which a confirmed write takes the place of a ping
TIMEOUT = 30  # seconds without data after which a request fails
RATE_LIMIT_PAUSES = (0.5, 1, 1, 2, 2, 4, 4, 4)  # seconds; each is multiplied by a random factor of 0.5 to 1.5
# The server sends Retry-After only with `enable_rate_limit_response_headers` in sys/quotas/config, which is off by default.
MAX_BLOCKED = 120  # seconds for which a request waits in total, if the header Retry-After asks for that
UNKNOWN_CA_CODES = (2, 18, 19, 20, 21)  # OpenSSL's codes for a certificate without a trusted issuer


class Request(NamedTuple):
    """A request for a path below /v1/."""

    method: str
    path: str
    headers: dict[str, str]
    data: bytes | None = None


class Response(NamedTuple):
    """The status, the body, and the headers Date and Retry-After (in seconds) of a response."""

    status: int
    body: bytes
    date: str
    retry_after: int = 0


class LostResponseError(OSError):
    """A request was sent, and its result is unknown."""


# Tests whether a node can reach the active node, which is the only one that can reject this request. It is harmless: it has
# no token, and a real step-down requires PUT.
PING = Request("GET", "sys/step-down", {})


def has_unknown_ca(error: object) -> bool:
    """Return whether a connection has failed because no trusted CA has signed the certificate."""
    return getattr(error, "verify_code", None) in UNKNOWN_CA_CODES


class Connection:
    """A persistent connection to one address, through the user's proxy if there is one. The first request opens it."""

    def __init__(self, url: str, context: ssl.SSLContext) -> None:
        target = urlsplit(url)
        self.proxy = proxy = proxy_for(url)
        self.url, self._prefix, self._headers = url, target.path, {"User-Agent": f"egi-secrets-client/{VERSION}"}
        self._proven_until = 0.0
        host = proxy.address if proxy else target.netloc
        if target.scheme == "https":
            self._http: http.client.HTTPConnection = http.client.HTTPSConnection(host, timeout=TIMEOUT, context=context)
            if proxy:
                self._http.set_tunnel(target.netloc, headers=proxy.headers)
        else:
            self._http = http.client.HTTPConnection(host, timeout=TIMEOUT)
            if proxy:
                self._prefix, self._headers = url, self._headers | proxy.headers

    def start(self, request: Request) -> http.client.HTTPResponse:
        """Send a request, and wait for the response headers.

        Raises OSError if sending fails, and LostResponseError if the connection fails afterwards.
        """
        self._proven_until = 0.0
        if self._http.sock and select.select([self._http.sock], [], [], 0)[0]:  # the server closed the idle socket
            self.close()
        if self.proxy and not self._http.sock:
            self._connect_through(self.proxy)
        target = f"{self._prefix}/v1/{quote(request.path)}"
        self._http.request(request.method, target, request.data, self._headers | request.headers)
        try:
            return self._http.getresponse()
        except OSError as error:
            raise LostResponseError(str(error)) from None

    def record_write(self) -> None:
        """Remember that the active node has just confirmed a write over this connection."""
        self._proven_until = time.monotonic() + PROOF_LIFETIME

    @property
    def is_proven(self) -> bool:
        """Whether the last response has just shown what a ping would show."""
        return bool(self._http.sock) and time.monotonic() < self._proven_until

    def _connect_through(self, proxy: Proxy) -> None:
        if proxy.problem:
            raise ProxyError(proxy.problem)
        try:
            self._http.connect()
        except ssl.SSLCertVerificationError:  # not a proxy error: the tunnel was established
            raise
        except (OSError, http.client.HTTPException) as error:
            reason = error if isinstance(error, OSError) else "no valid HTTP response"
            raise ProxyError(f"cannot connect through the proxy {proxy.address}: {reason}") from None

    def close(self) -> None:
        """Close the connection. A later request opens it again."""
        self._http.close()


class Attempt(NamedTuple):
    """A request whose response headers have arrived."""

    connection: Connection
    request: Request
    response: http.client.HTTPResponse


class Route:
    """Chooses the node for each request, and keeps the connections to it. Several threads can send at the same time.

    Args:
        url: address of the service.
        nodes: addresses of its nodes. They must have a certificate for the name in `url`.
        context: the TLS context with the trusted CAs. It cannot be used for other hosts afterwards.
    """

    def __init__(self, url: str, nodes: list[str], context: ssl.SSLContext) -> None:
        name = urlsplit(url).hostname
        vars(context)["wrap_socket"] = lambda sock, **_: ssl.SSLContext.wrap_socket(context, sock, server_hostname=name)
        self._addresses, self._context = [url, *nodes], context  # the last working address is first
        self._idle: list[Connection] = []
        self._announced_until = 0.0

    def send(self, request: Request, *, repeatable: bool = False, retry: bool = True) -> Response:
        """Send a request, and return its response. A rate-limited request has no effect, so it is retried.

        Args:
            request: what to send.
            repeatable: it changes nothing and spends no use of a token. It then needs no ping, and may be sent twice.
            retry: if False, return an HTTP 429 response instead of retrying, unless it says how long to wait.

        Raises:
            LostResponseError: the request may have been carried out.
            OSError: it was not sent.
        """
        pauses, blocked = list(RATE_LIMIT_PAUSES if retry else ()), 0
        while (response := self._send_once(request, repeatable)).status == HTTPStatus.TOO_MANY_REQUESTS:
            jitter = random.uniform(0.5, 1.5)  # noqa: S311
            if response.retry_after > 1:  # the usual limits count per second, and the pauses are better for those
                if (blocked := blocked + response.retry_after) > MAX_BLOCKED:
                    break
                self._wait(response.retry_after + 1 + jitter)  # the server rounds down
            elif pauses:
                time.sleep(pauses.pop(0) * jitter)
            else:
                break
        return response

    def _wait(self, seconds: float) -> None:
        """Sleep until a rate limit ends. Of several threads, only the first says so."""
        if (now := time.monotonic()) > self._announced_until:
            self._announced_until = now + seconds
            inform(f"Your IP address has reached the rate limit of the service. Waiting for {seconds:.0f} seconds")
        time.sleep(seconds)

    def close(self) -> None:
        """Close the connections."""
        for connection in self._idle:
            connection.close()

    def _take_connection(self) -> Connection:
        """Return a connection to the last working address that no other thread uses."""
        with suppress(IndexError):
            while (connection := self._idle.pop()).url != self._addresses[0]:
                connection.close()
            return connection
        return Connection(self._addresses[0], self._context)

    def _send_once(self, request: Request, repeatable: bool) -> Response:
        # After an error, the state of the connection is unknown. So it is kept only after a complete response.
        connection = self._take_connection()
        if len(self._addresses) == 1 or (connection.is_proven and not repeatable):
            response = connection.start(request)
        else:
            connection, sent, response = self._find_node(connection, request if repeatable else PING)
            if sent is PING:
                response.read()
                response = connection.start(request)
        try:
            body = response.read()
        except (OSError, http.client.IncompleteRead):
            raise LostResponseError("the response is incomplete") from None
        # A standby may redirect a request that it has already forwarded, so the request may have taken effect.
        if response.status == HTTPStatus.TEMPORARY_REDIRECT:
            raise LostResponseError("the active node did not respond")
        if request.method in ("POST", "DELETE") and response.status == HTTPStatus.NO_CONTENT:
            connection.record_write()
        self._idle.append(connection)
        retry_after = response.headers.get("Retry-After", "")
        return Response(
            response.status, body, response.headers.get("Date", ""), int(retry_after) if retry_after.isdecimal() else 0
        )

    def _find_node(self, current: Connection, first: Request) -> Attempt:
        """Find a working node, and return its response.

        Send `first` over the current connection. If that has not succeeded after HEAD_START, ping all addresses once per
        second.
        """
        served: queue.Queue[Attempt] = queue.Queue()
        addresses = self._addresses  # another thread may change their order
        problems: dict[str, Exception | str] = {}  # URL → network error, or HTTP status as a string

        def attempt(connection: Connection, request: Request) -> None:
            try:
                response = connection.start(request)
                is_refused = HTTPStatus.BAD_REQUEST <= response.status < HTTPStatus.INTERNAL_SERVER_ERROR
                if is_refused or response.status == HTTPStatus.OK:
                    served.put(Attempt(connection, request, response))
                    return
                problems[connection.url] = f"HTTP {response.status} {response.reason}"
            except (OSError, ValueError, http.client.HTTPException) as error:
                # Keep only the message of an OSError, because the other exceptions may contain a token.
                problems[connection.url] = error if isinstance(error, OSError) else OSError("no valid HTTP response")
            connection.close()

        attempts, seconds = [(current, first)], HEAD_START
        for _ in range(1 + PATIENCE):
            for arguments in attempts:  # in parallel, because a resolver, a host or a forwarded request can hang
                threading.Thread(target=attempt, args=arguments, daemon=True).start()
            with suppress(queue.Empty):
                winner = served.get(timeout=seconds)
                self._addresses = sorted(addresses, key=winner.connection.url.__ne__)
                return winner
            failures = [problems.get(url) for url in addresses]
            if seconds != HEAD_START and all(isinstance(failure, Exception) for failure in failures):
                break  # no server is reachable, so waiting for an election is pointless
            attempts, seconds = [(Connection(url, self._context), PING) for url in addresses], 1.0
        untrusted = next(filter(has_unknown_ca, failures), None)
        if isinstance(untrusted, Exception) and not any(isinstance(failure, str) for failure in failures):
            raise untrusted  # an untrusted CA affects all nodes, so report only that
        if all(isinstance(failure, ProxyError) for failure in failures):
            raise ProxyError(str(failures[0]))
        through = f" through the proxy {current.proxy.address}" if current.proxy else ""
        details = "; ".join(f"{url}: {problem or 'no response'}" for url, problem in zip(addresses, failures))
        raise OSError(f"no node is available{through} ({details})")
