"""Sends requests directly from this node to the identity provider, such as EGI Check-in.

Protocol: https://openid.net/specs/openid-connect-discovery-1_0.html
"""

from __future__ import annotations

import ssl
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import urlsplit
from urllib.request import HTTPHandler, HTTPSHandler, OpenerDirector, ProxyHandler, Request, urlopen

from ...common import commands, http_client
from ...common.background import start

DEVICE_ENDPOINT = "device_authorization_endpoint"
_SOCKET_TIMEOUT, _REQUEST_TIMEOUT = 20.0, 40.0  # timeouts for one connect or read, and for a whole request
_MAX_RESPONSE_BYTES = 1 << 20  # bytes


class ProbeError(Exception):
    """A probe has failed. `cause` is one of the keys of `ADVICE` in health/checks/users_path.py."""

    def __init__(self, cause: str, detail: str) -> None:
        super().__init__(_one_line(detail))
        self.cause = cause


class NotCheckedError(Exception):
    """A probe was inconclusive: the login may or may not work."""

    def __init__(self, detail: str) -> None:
        super().__init__(_one_line(detail))


@dataclass(frozen=True)
class Response:
    """An HTTP response. `location` is the target of a redirect, or empty."""

    status: int
    location: str
    text: str


def discover(issuer: str, ca: str) -> dict[str, Any]:
    """Fetch the provider's OIDC discovery document, and verify that its signing keys can be fetched too.

    Args:
        issuer: its URL.
        ca: the CAs that the server trusts for it, as PEM; empty: those of the operating system.

    Raises:
        ProbeError: the server could not use the provider now.
    """
    trusted = _tls_context(ca)
    document = _get(f"{issuer.rstrip('/')}/.well-known/openid-configuration", trusted)
    if document.get("issuer") != issuer:
        raise ProbeError("unreachable", f"the discovery document of {issuer} has the issuer {document.get('issuer')}")
    if not _get(str(document.get("jwks_uri")), trusted).get("keys"):
        raise ProbeError("unreachable", f"{issuer} publishes no keys")
    return document


def authorize(url: str, ca: str) -> Response:
    """Send an authorization request as a browser does, but do not follow a redirect.

    Raises:
        NotCheckedError: there is no response. Browsers may still reach that endpoint.
    """

    def read() -> Response:
        opener = OpenerDirector()
        for handler in (ProxyHandler(), HTTPHandler(), HTTPSHandler(context=_tls_context(ca))):
            opener.add_handler(handler)
        with opener.open(_request(url), timeout=_SOCKET_TIMEOUT) as response:
            text = response.read(_MAX_RESPONSE_BYTES).decode(errors="replace")
            return Response(response.status, response.headers.get("Location", ""), text)

    try:
        return start(read).result(_REQUEST_TIMEOUT)
    except http_client.FAILURES as error:
        raise NotCheckedError(f"{url.partition('?')[0]} cannot be read: {str(error) or 'timed out'}") from None


def disconnect(document: Mapping[str, Any]) -> None:
    """Close this host's TCP connections to the endpoints in an OIDC discovery document. Requires CAP_NET_ADMIN.

    This is the only way to end a hanging request from the server to the provider. If this fails, the next probe hangs too.
    """
    for endpoint in _resolve_endpoints(
        str(document[key]) for key in ("issuer", "jwks_uri", DEVICE_ENDPOINT) if key in document
    ):
        with suppress(OSError):
            commands.run(["ss", "--kill", "--tcp", "--numeric", "dst", endpoint], _SOCKET_TIMEOUT)


def _resolve_endpoints(urls: Iterable[str]) -> set[str]:
    endpoints = set()
    for url in urls:
        with suppress(OSError, ValueError):
            parts = urlsplit(url)
            port = parts.port or (443 if parts.scheme == "https" else 80)
            endpoints |= {f"[{address}]:{port}" for address in http_client.addresses(parts.hostname or "", "")}
    return endpoints


def _one_line(text: str) -> str:
    return "".join(filter(str.isprintable, " ".join(text.split())))[:300].rstrip(".")


def _tls_context(ca: str) -> ssl.SSLContext:
    trusted = ssl.create_default_context(cadata=ca.encode("ascii", "ignore").decode() or None)
    trusted.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN  # like the server, trust an intermediate CA without its root
    return trusted


def _request(url: str) -> Request:
    if urlsplit(url).scheme not in ("https", "http"):
        raise ValueError("not an HTTP URL")
    return Request(url, headers={"User-Agent": "egi-secrets-probe", "Accept-Language": "en"})  # noqa: S310 - checked above


def _get(url: str, trusted: ssl.SSLContext) -> dict[str, Any]:
    def read() -> dict[str, Any]:  # with urllib, which follows redirects and uses a proxy as the server does
        with urlopen(_request(url), timeout=_SOCKET_TIMEOUT, context=trusted) as response:  # noqa: S310 - HTTP only
            return http_client.json_object(response.read(_MAX_RESPONSE_BYTES))

    try:
        return start(read).result(_REQUEST_TIMEOUT)
    except HTTPError as error:
        error.close()
        raise ProbeError("unreachable", f"{url} responds with HTTP {error.code}") from None
    except http_client.FAILURES as error:
        reason = error.reason if isinstance(error, URLError) else error
        if isinstance(reason, ssl.SSLCertVerificationError):
            raise ProbeError("untrusted", f"the certificate of {url} is not trusted: {reason.verify_message}") from None
        raise ProbeError("unreachable", f"{url} cannot be read: {str(reason) or 'timed out'}") from None
