"""Validates a certificate and its key. Invalid input raises a ValueError, whose message contains no secret."""

from __future__ import annotations

import re
import ssl
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path

from ...common import commands

_OPENSSL_TIMEOUT = 300.0  # seconds
_CERTIFICATE = re.compile(r"-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE)-----[A-Za-z0-9+/=\s]+-----END \1-----", re.ASCII)
_PEM_HEADER_RE = re.compile(r"BEGIN (?:X509 |TRUSTED )?CERTIFICATE-")
_WEAKNESS_MESSAGES = {  # keyed by OpenSSL's reason code
    "EE_KEY_TOO_SMALL": "the key is too short. Make a new one, for RSA with 2048 bits or more",
    "CA_KEY_TOO_SMALL": "the key of a CA in the chain is too short. Ask the CA for its current chain",
    "CA_MD_TOO_WEAK": "a certificate is signed with a weak hash, such as SHA-1. Have it issued again",
}


def certificates(text: str) -> list[str]:
    """Return the certificates in PEM text, without keys and other text."""
    return [f"{block[0]}\n" for block in _CERTIFICATE.finditer(text)]


def read(fields: Mapping[str, object]) -> tuple[list[str], str]:
    """Return the certificates and the key in the fields of a secret."""
    if not fields:
        raise ValueError("the secret is deleted")
    for name in ("certificate", "key"):
        if not isinstance(value := fields.get(name), str):
            raise ValueError(f"the field `{name}` is missing")
        if "-----BEGIN " not in value:
            raise ValueError(f"the field `{name}` is not PEM. Give a file in PEM, with @ before its name")
    text, key = str(fields["certificate"]), str(fields["key"])
    chain = certificates(text)
    if len(chain) != len(_PEM_HEADER_RE.findall(text)):
        raise ValueError("a certificate is truncated, or has characters that are not base64")
    if not chain and "PRIVATE KEY" in text and certificates(key):
        raise ValueError("the fields `certificate` and `key` are swapped")
    if not chain:
        raise ValueError("the field `certificate` has no block BEGIN CERTIFICATE")
    if "PRIVATE KEY" not in key:
        raise ValueError("the field `key` has no private key")
    return chain, key


def valid_from(chain: Sequence[str], now: datetime) -> datetime:
    """Return the time from which all certificates in the chain are valid.

    Only the first certificate is checked for expiry, because clients ignore an expired cross-signature.
    """
    starts = []
    for number, certificate in enumerate(chain, 1):
        dates = re.findall("=(.+ GMT)", _openssl(certificate, "x509", "-noout", "-dates"))
        if not dates[1:]:
            raise ValueError(f"certificate {number} of {len(chain)} is damaged")
        start, end = (datetime.fromtimestamp(ssl.cert_time_to_seconds(date), UTC) for date in dates)
        if number == 1 and end < now:
            raise ValueError(f"the certificate has expired, at {end:%Y-%m-%d %H:%M} UTC. Renew it")
        starts.append(start)
    return max(starts)


def load(certificate_file: Path, key_file: Path) -> None:
    """Validate a certificate and key by loading them as a TLS server would. Raise ValueError if that fails."""
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate_file, key_file, password="")
    except ssl.SSLError as error:
        cause = _WEAKNESS_MESSAGES.get(error.reason) or _key_problem(
            certificates(certificate_file.read_text()), key_file.read_text()
        )
        raise ValueError(cause or f"OpenSSL refuses them: {error}") from None


def _key_problem(chain: Sequence[str], key: str) -> str:
    if re.search("BEGIN ENCRYPTED|4,ENCRYPTED", key):
        return "the key has a passphrase. Remove it with `openssl pkey -in FILE`"
    if "BEGIN OPENSSH" in key:
        return "the key is in the format of OpenSSH"
    if not (public := _openssl(key, "pkey", "-pubout", "-passin", "pass:")):
        return "the key is damaged"
    public_keys = [_openssl(certificate, "x509", "-noout", "-pubkey") for certificate in chain]
    if public not in public_keys:
        return "the key belongs to another certificate"
    return "" if public == public_keys[0] else "the chain has the wrong order. Put the certificate of the host first"


def _openssl(stdin: str, *arguments: str) -> str:
    """Run openssl and return its output, which is empty if it cannot parse the input."""
    return commands.run(["openssl", *arguments], _OPENSSL_TIMEOUT, stdin=stdin).stdout
