"""Client for the service's HTTP API. It converts errors to messages for the user."""

from __future__ import annotations

import http.client
import json
import os
import re
import ssl
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from http import HTTPStatus
from pathlib import Path
from typing import Any

from .addresses import nodes_of
from .messages import ProblemError, redacted
from .transport import LostResponseError, Request, Response, Route, has_unknown_ca
from .values import as_compact_json, from_json

CA_VARIABLES = ("VAULT_CACERT", "VAULT_CAPATH", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")  # in order of precedence
MAX_REQUEST = 1 << 20  # bytes
TOO_LARGE_MESSAGE = "The secret is too large. The limit is 1 MiB, or 750 kB for a binary file"
MAX_STRINGS = 1000  # in one request: the default of OpenBao's max_request_json_strings
# Substrings of the server's errors, and the limits that they stand for.
LIMIT_HINTS = {
    "maximum number of strings": f"A secret is limited to {MAX_STRINGS // 2} keys with text values ({MAX_STRINGS} strings, "
    "including nested ones). Split it, or store a whole file as one value with KEY=@FILE",
    "value being too large": TOO_LARGE_MESSAGE,
}
REVOCATION_TIMEOUT = 5  # seconds that a finished command waits for the revocation of its tokens
RATE_LIMIT_HINT = "Too many requests come from your IP address. Start fewer commands at once, or try again later"
# Only a guess, because checking the quota would consume one of the locker's uses.
LOCKER_QUOTA = "Its owner may also have exceeded their quota for lockers"
SUSPENDED = (
    "You have exceeded your quota for wrapped responses, so your reads and writes are refused. Stop the program that "
    "wraps secrets, and wait a day. If that does not help, ask the operators of the service"
)


class RefusedError(ProblemError):
    """The server has returned an error."""

    def __init__(self, response: Response, path: str) -> None:
        description = ""
        with suppress(ValueError, KeyError, TypeError):
            description = " ".join(" ".join(json.loads(response.body)["errors"]).split()).removeprefix(
                "1 error occurred: * "
            )
        if redacted(path) != path:  # some errors of the server quote the path
            description = redacted(description)
        self.status, self.date, self.description = response.status, response.date, description or "no description"
        advice = f". {RATE_LIMIT_HINT}" if self.status == HTTPStatus.TOO_MANY_REQUESTS else ""
        advice += f". The limit ends in {response.retry_after} seconds" * bool(advice and response.retry_after > 1)
        advice += "".join(f". {hint}" for substring, hint in LIMIT_HINTS.items() if substring in description)
        super().__init__(f"The service returned an error: {self.description} (HTTP {self.status}){advice}")


class UncertainError(ProblemError):
    """A request may have been carried out, but its response was lost."""


class UnreachableError(ProblemError):
    """A request was not sent, because no node could be reached."""


def _first_set_variable(variables: Sequence[str]) -> str:
    return next((name for name in variables if os.environ.get(name)), "")


def _trusting(variable: str, context: ssl.SSLContext | None = None) -> ssl.SSLContext:
    """Add the CAs of the file or folder in a variable to a context. By default, return one with only these CAs."""
    path = Path(os.environ[variable])
    try:
        location: dict[str, Any] = {"capath" if path.is_dir() else "cafile": os.environ[variable]}
        if context:
            context.load_verify_locations(**location)
        context = context or ssl.create_default_context(**location)
        files = [*path.rglob("*")] if "capath" in location else []
    except OSError:
        raise ProblemError(f"{variable} is {path}, which is not a readable file with PEM certificates. Correct it") from None
    # In a folder, OpenSSL finds only the files that are named after their hash. `bao` reads all.
    hashed = {file.resolve() for file in files if file.parent == path and re.fullmatch(r"[0-9a-f]{8}\.r?\d+", file.name)}
    for file in files:
        with suppress(OSError):
            if file.is_file() and file.resolve() not in hashed:
                context.load_verify_locations(file)
    return context


def tls_context(variables: Sequence[str] = CA_VARIABLES) -> ssl.SSLContext:
    """Return a TLS context that trusts the CAs from the first of these variables that is set, or else the system's CAs."""
    if name := _first_set_variable(variables):
        return _trusting(name)
    context = ssl.create_default_context()
    if not ssl.get_default_verify_paths().cafile:  # no system CA file (as on macOS): fall back to certifi
        with suppress(ImportError):
            import certifi

            context.load_verify_locations(certifi.where())
    return context


def combined_tls_context() -> ssl.SSLContext:
    """Return a TLS context that trusts both the system's CAs and those from CA_VARIABLES.

    The system's CAs are kept because the user may have set the variables for a different service.
    """
    context, name = tls_context(()), _first_set_variable(CA_VARIABLES)
    return _trusting(name, context) if name else context


class Service:
    """An API client that lasts for one command. Call `close` when the command ends.

    Args:
        url: its address.
        context: the TLS context with the trusted CAs. Default: the result of `tls_context`.
        ca_advice: what the user should do if the CA is not in `context`.

    Attributes:
        unlimited: the tokens that are known to have no limit of uses. Only their reads may be sent twice.
        temporary: the tokens that `close` revokes.
        interval: the average time between two requests, in seconds. It applies to all threads together.
    """

    def __init__(self, url: str, context: ssl.SSLContext | None = None, ca_advice: str = "") -> None:
        self.url, self.nodes = url, nodes_of(url)
        self.unlimited: set[str] = set()
        self.temporary: set[str] = set()
        self.interval, self._next_request, self._schedule = 0.0, 0.0, threading.Lock()
        self._retry = True
        self._route = Route(url, self.nodes, context or tls_context())
        self._ca_advice = ca_advice or f"Set {_first_set_variable(CA_VARIABLES) or 'SSL_CERT_FILE'} to the file of that CA"

    def request(
        self, method: str, path: str, token: str = "", body: object = None, part: str = "", *, wrap_ttl: str = ""
    ) -> dict[str, Any]:
        """Send a request to a path below /v1/, and return the field `part` of the response, such as "data".

        JSON numbers are returned as `Number` objects.

        Raises:
            RefusedError: the server has returned an error.
            UncertainError: the response was lost.
            ProblemError: the request was not sent.
        """
        headers = {"Content-Type": "application/json", "X-Vault-Token": token, "X-Vault-Wrap-TTL": wrap_ttl}
        data = None if body is None else as_compact_json(body)
        request = Request(method, path, {name: value for name, value in headers.items() if value}, data)
        is_plain_read = method in ("GET", "LIST") and not wrap_ttl
        delay = self._reserve_turn()
        if is_plain_read:  # a write delays later reads instead, so that it directly follows the read that has checked it
            time.sleep(delay)
        try:
            with self.errors_explained():
                response = self._route.send(request, repeatable=is_plain_read and token in self.unlimited, retry=self._retry)
                if response.status >= HTTPStatus.MULTIPLE_CHOICES:
                    raise RefusedError(response, path)
                return dict(from_json(response.body)[part]) if part else {}
        except ProblemError as error:
            # An oversized request can fail with a network error, because the server may close the connection early.
            if len(data or "") > MAX_REQUEST and getattr(error, "status", 0) != HTTPStatus.FORBIDDEN:
                raise ProblemError(f"{TOO_LARGE_MESSAGE}. {error}") from None
            raise

    def _reserve_turn(self) -> float:
        """Count a request, and return the seconds until its turn."""
        with self._schedule:
            now = time.monotonic()
            turn = max(now, self._next_request)
            self._next_request = turn + self.interval
        return turn - now

    @contextmanager
    def without_retries(self) -> Iterator[None]:
        """Temporarily disable retries of rate-limited requests, for callers that have their own retry loop and timeout."""
        self._retry = False
        try:
            yield
        finally:
            self._retry = True

    @contextmanager
    def errors_explained(self) -> Iterator[None]:
        """Convert network and parsing errors to ProblemError."""
        try:
            yield
        except LostResponseError as error:
            raise UncertainError(
                f"{self.url}: {error}. The request may have been carried out, and was not sent again"
            ) from None
        except OSError as error:
            if has_unknown_ca(error):
                raise ProblemError(f"{self.url} has a certificate from an untrusted CA. {self._ca_advice}") from None
            raise UnreachableError(f"{self.url}: {error}") from None
        except (http.client.HTTPException, ValueError, KeyError, TypeError):  # their messages can contain a token
            raise UncertainError(
                f"{self.url} returned an unexpected response. Check that this is the URL of the service"
            ) from None

    def record_uses(self, token: str, info: Mapping[str, Any]) -> None:
        """Remember that a token has unlimited uses, if the response to a login or a lookup says so."""
        if str(info.get("num_uses")) == "0":
            self.unlimited.add(token)

    def look_up(self, token: str) -> dict[str, Any]:
        """Return the properties of a token. This spends one of its uses."""
        info = self.request("GET", "auth/token/lookup-self", token, part="data")
        self.record_uses(token, info)
        return info

    def is_suspended(self, token: str) -> bool:
        """Return whether a token is suspended for exceeding a quota.

        This requests a marker path, which returns 404 for suspended tokens and 403 for all others.
        """
        try:
            self.request("GET", "egi-secrets-suspended", token)
        except ProblemError as error:
            return isinstance(error, RefusedError) and error.status == HTTPStatus.NOT_FOUND
        return False

    def close(self) -> None:
        """Revoke the temporary tokens, and close the connections. If that fails, the tokens expire by themselves."""

        def revoke() -> None:
            while self.temporary:
                with suppress(ProblemError):
                    self.request("POST", "auth/token/revoke-self", self.temporary.pop(), {})
            self._route.close()

        thread = threading.Thread(target=revoke, daemon=True)
        thread.start()
        thread.join(REVOCATION_TIMEOUT)
