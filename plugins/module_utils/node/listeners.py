"""Checks TLS listeners as clients see them: the served certificate, the CAs that it is valid with, and the server's health.

It uses only the standard library, because it also runs on nodes.
"""

from __future__ import annotations

import socket
import ssl
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field

from ..common import http_client
from . import certificates
from .certificates import Certificate

TIMEOUT = 5.0  # seconds
SERVING = (200, 429, 472, 473)  # sys/health of an active node, a standby, and the standbys of Vault Enterprise
_DER = 2  # _ssl.ENCODING_DER
_NO_CHECK_TIME = 0x200000  # OpenSSL's X509_V_FLAG_NO_CHECK_TIME, which Python does not define


@dataclass(frozen=True)
class Listener:
    """Address of a listener, and the names that clients use for it.

    Attributes:
        node: name of the node, for messages.
        address: IP address or name to connect to.
        port: TCP port.
        names: DNS names that the certificate must have; the node's own name is first.
    """

    node: str
    address: str
    port: int
    names: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.node}:{self.port}"


@dataclass(frozen=True)
class ListenerState:
    """The result of checking one listener.

    Attributes:
        listener: the listener.
        certificate: the server's certificate; None if it did not respond.
        chain: SHA-256 of all certificates that it sent, the server's first.
        authorities: SHA-256 of the CAs in the CA file that the certificate is valid with, even if it has expired.
        status: HTTP status of sys/health; None without a response.
        errors: by name, the reason why clients with the CA file refuse the certificate; "" for a failed connection.
    """

    listener: Listener
    certificate: Certificate | None = None
    chain: tuple[str, ...] = ()
    authorities: tuple[str, ...] = ()
    status: int | None = None
    errors: dict[str, str] = field(default_factory=dict)

    @property
    def serves(self) -> bool:
        """Whether the server processes requests, and its certificate was issued by a CA in the CA file."""
        return self.status in SERVING

    def as_dict(self) -> dict[str, object]:
        """Return the state in the format of the modules' results."""
        return {
            "node": self.listener.node,
            "port": self.listener.port,
            "certificate": self.certificate.as_dict(time.time()) if self.certificate else None,
            "chain": list(self.chain),
            "authorities": list(self.authorities),
            "status": self.status,
            "serves": self.serves,
            "errors": self.errors,
        }


def check(listener: Listener, ca: str) -> ListenerState:
    """Check a listener with each of its names.

    Args:
        listener: the listener.
        ca: content of the clients' CA file, PEM.
    """
    roots = _parse_ca_certificates(ca)
    try:
        chain = _handshake(listener, _unverified_context())
        return ListenerState(
            listener,
            certificates.read(chain[0]),
            chain=tuple(map(certificates.fingerprint, chain)),
            authorities=tuple(certificates.fingerprint(root) for root in roots if _is_valid_with(listener, root)),
            status=_health(listener, roots),
            errors={name: reason for name in listener.names if (reason := _verification_error(listener, ca, name))},
        )
    except (OSError, ValueError, IndexError) as error:
        return ListenerState(listener, errors={"": _reason(error)})


def served_chain(listener: Listener) -> tuple[str, ...]:
    """Return the SHA-256 of each certificate that a listener sends, or () if it does not respond."""
    try:
        return tuple(map(certificates.fingerprint, _handshake(listener, _unverified_context())))
    except (OSError, ValueError):
        return ()


def problems(state: ListenerState, expected: str | None = None) -> list[str]:
    """Return a message for each reason why clients cannot use a listener.

    Args:
        state: result of the check.
        expected: SHA-256 of the certificate that it must serve; None for any.
    """
    where = f"{state.listener} at {state.listener.address}"
    if state.certificate is None:
        return [f"{where} does not respond ({state.errors.get('', 'no reason given')})."]
    messages = [f"{where} is not accepted as {name}: {reason}." for name, reason in state.errors.items()]
    if expected not in (None, state.certificate.sha256):
        messages.append(f"{where} still serves the certificate with the serial number {state.certificate.serial}.")
    if not state.serves and not messages:
        messages.append(f"{where} does not serve: sys/health returns {state.status or 'nothing'}.")
    return messages


def _parse_ca_certificates(ca: str) -> list[bytes]:
    try:
        return certificates.from_pem(ca)
    except ValueError:  # `ListenerState.errors` will contain the reason
        return []


def _unverified_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def _context_trusting(roots: Sequence[bytes]) -> ssl.SSLContext:
    """Return a context that accepts certificates of these CAs with any name, also expired ones."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_flags |= ssl.VerifyFlags(_NO_CHECK_TIME)
    for root in roots:
        context.load_verify_locations(cadata=root)
    return context


def _handshake(listener: Listener, context: ssl.SSLContext, name: str = "") -> list[bytes]:
    """Connect, and return the DER of the certificates that the server sent, its own first."""
    with (
        socket.create_connection((listener.address, listener.port), timeout=TIMEOUT) as raw,
        context.wrap_socket(raw, server_hostname=name or listener.names[0]) as secured,
    ):
        # Uses a private API, because the equivalent public method needs Python 3.13.
        sent = secured._sslobj.get_unverified_chain() or ()  # type: ignore[attr-defined]
        return [certificate.public_bytes(_DER) for certificate in sent]


def _is_valid_with(listener: Listener, root: bytes) -> bool:
    """Return whether the certificate is valid with this CA. Raises OSError if the listener does not respond."""
    try:
        _handshake(listener, _context_trusting([root]))
    except (ssl.SSLError, ValueError):
        return False
    return True


def _verification_error(listener: Listener, ca: str, name: str) -> str:
    """Return why clients refuse the certificate, or "". Raises OSError if the listener does not respond."""
    try:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.verify_flags |= ssl.VERIFY_X509_STRICT  # the default of Python 3.13
        context.load_verify_locations(cadata=ca)
        _handshake(listener, context, name)
    except (ssl.SSLError, ValueError) as error:  # ValueError: the CA file contains no certificate
        return _reason(error)
    return ""


def _health(listener: Listener, roots: Sequence[bytes]) -> int | None:
    with suppress(*http_client.FAILURES):
        name, trusted = listener.names[0], _context_trusting(roots)
        connection = http_client.TlsConnection(name, listener.port, trusted, TIMEOUT, address=listener.address)
        with http_client.request(connection, "GET", "/v1/sys/health") as response:
            return response.status
    return None


def _reason(error: Exception) -> str:
    reason = getattr(error, "verify_message", None) or getattr(error, "strerror", None) or str(error)
    return str(reason).rstrip(".")
