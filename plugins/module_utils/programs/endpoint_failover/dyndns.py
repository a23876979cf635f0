"""Sends DynDNS2 updates and interprets the responses.

nsupdate.info sends almost every response with HTTP status 200: the first word of the body is the result. The host secret is
only sent in one header over verified TLS.

Source: https://help.dyn.com/remote-access-api/ (return codes). nsupdate.info adds `dnserr`: it could not update a name
server, and refuses the whole domain for 120 s.
"""

from __future__ import annotations

import base64
import hashlib
from pathlib import Path
from ssl import SSLContext
from urllib.parse import urlencode, urlsplit

from .errors import UnreachableError
from .https import Connection, printable
from .model import UpdateReply, UpdateStatus
from .settings import Dyndns

# First word of the body → status, and explanation.
RETURN_CODES = {
    "good": (UpdateStatus.SENT, ""),
    "nochg": (UpdateStatus.UNCHANGED, ""),
    "dnserr": (UpdateStatus.LOCKED, "it could not update the primary DNS server, and refuses the domain for two minutes"),
    "911": (UpdateStatus.RETRY, "it has an internal error"),
    "badauth": (UpdateStatus.REFUSED, "the host name or the host secret is wrong"),
    "nohost": (UpdateStatus.REFUSED, "it has no such host, or the host or its domain is not available"),
    "notfqdn": (UpdateStatus.REFUSED, "the host name is not fully qualified"),
    "numhost": (UpdateStatus.REFUSED, "too many hosts in one request"),
    "abuse": (UpdateStatus.REFUSED, "the host is blocked for abuse"),
    "badagent": (UpdateStatus.REFUSED, "this program is refused"),
    "badsys": (UpdateStatus.REFUSED, "the request is malformed"),
    "!donator": (UpdateStatus.REFUSED, "the account may not do this"),
}
OK, UNAUTHORIZED, FORBIDDEN = 200, 401, 403
_ACCEPTED = (UpdateStatus.SENT, UpdateStatus.UNCHANGED)
_MAX_QUOTED_CHARS = 60


def account_of(dyndns: Dyndns) -> str:
    """Return a hash of the DynDNS credentials, so that a rejected update can be retried as soon as they change."""
    try:
        secret = Path(dyndns.secret_file).read_bytes()
    except OSError:
        secret = b""
    return hashlib.blake2s(f"{dyndns.url} {dyndns.host} ".encode() + secret, digest_size=8).hexdigest()


def update(dyndns: Dyndns, address: str, context: SSLContext, timeout: float) -> UpdateReply:
    """Request a new address for a name.

    Args:
        dyndns: the DynDNS server and the account.
        address: new IPv4 address of the name.
        context: TLS context with the trusted CAs.
        timeout: the time limit for the whole request, in seconds.

    Returns:
        The response and its meaning. Only a DNS lookup shows whether the record has changed.
    """
    try:
        secret = Path(dyndns.secret_file).read_text(encoding="utf-8").strip()
    except (OSError, UnicodeDecodeError):
        return UpdateReply(UpdateStatus.REFUSED, f"the host secret {dyndns.secret_file} cannot be read")
    return send(dyndns, secret, address, context, timeout)


def send(dyndns: Dyndns, secret: str, address: str, context: SSLContext, timeout: float) -> UpdateReply:
    """Send a DynDNS update like `update`, but take the host secret as an argument instead of reading its file."""
    url = urlsplit(dyndns.url)
    credentials = base64.b64encode(f"{dyndns.host}:{secret}".encode()).decode()
    headers = {"Authorization": f"Basic {credentials}", "User-Agent": "endpoint-failover/1"}
    query = "&".join(filter(None, (url.query, urlencode({"hostname": dyndns.host, "myip": address}))))
    try:
        response = connect(dyndns, context, timeout).request("GET", f"{url.path or '/'}?{query}", headers)
    except UnreachableError as error:
        return UpdateReply(UpdateStatus.RETRY, f"the DynDNS server: {error.why}")
    return read(response.status, response.body.decode("utf-8", errors="replace"), address)


def connect(dyndns: Dyndns, context: SSLContext, timeout: float) -> Connection:
    """Return a verified connection to the DynDNS server.

    Raises:
        UnreachableError: the connection or the TLS handshake failed.
    """
    url = urlsplit(dyndns.url)
    host = url.hostname or ""
    return Connection(dyndns.address or host, url.port or 443, host, context, timeout)


def read(status: int, body: str, address: str) -> UpdateReply:
    """Interpret a response of the DynDNS server.

    Args:
        status: HTTP status.
        body: response body.
        address: the requested address.
    """
    words = printable(body).split()
    first = words[0].lower() if words else ""
    quoted = f"HTTP {status}, {' '.join(words)[:_MAX_QUOTED_CHARS] or 'no text'}"
    return_code = RETURN_CODES.get(first)
    if status in (UNAUTHORIZED, FORBIDDEN) and (return_code is None or return_code[0] is not UpdateStatus.REFUSED):
        return UpdateReply(UpdateStatus.REFUSED, f"the DynDNS server refuses this account ({quoted})")
    if return_code is None or (return_code[0] in _ACCEPTED and status != OK):
        return UpdateReply(UpdateStatus.RETRY, f"the DynDNS server sent an unknown response ({quoted})")
    meaning, explanation = return_code
    if meaning in _ACCEPTED:
        if len(words) > 1 and words[1] != address:
            return UpdateReply(UpdateStatus.REFUSED, f"the DynDNS server set an address other than {address} ({quoted})")
        return UpdateReply(meaning, " ".join(words)[:_MAX_QUOTED_CHARS])
    return UpdateReply(meaning, f"the DynDNS server: {explanation} ({quoted})", first)
