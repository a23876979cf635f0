"""Validates a certificate and its key before installation, with in-memory TLS handshakes like those of a client."""

from __future__ import annotations

import ssl
from collections.abc import Sequence
from pathlib import Path

from ...node.handshake import HOSTNAME_MISMATCH, handshake
from ...node.tls_rollback import Pair

_REASONS = {
    "KEY_VALUES_MISMATCH": "the key does not match the certificate",
    "NO_CERTIFICATE_ASSIGNED": "the key does not match the certificate",  # different key algorithms
    "EE_KEY_TOO_SMALL": "the key is too short",
}


def problem(pair: Pair, names: Sequence[str], ca_files: Sequence[Path]) -> str:
    """Return why clients would reject a certificate and its key; empty if they would accept them.

    Args:
        pair: the certificate with its intermediate certificates, and its key.
        names: DNS names that clients use.
        ca_files: the CAs of each kind of client.
    """
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        server.load_cert_chain(pair.certificate, pair.key, password="")
    except OSError as error:
        return _REASONS.get(getattr(error, "reason", ""), f"OpenSSL cannot load the certificate and key ({error.strerror})")
    for ca_file in ca_files:
        client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        client.verify_flags |= ssl.VERIFY_X509_STRICT  # the default of Python 3.13
        client.hostname_checks_common_name = False  # ignore the Common Name, as Go clients do
        try:
            client.load_verify_locations(ca_file)
            for name in names:
                handshake(server, client, name)
        except OSError as error:
            reason = str(getattr(error, "verify_message", None) or error.strerror).rstrip(".")
            return f"clients that trust {ca_file} would refuse it: {reason}"
    return ""


def missing_names(pair: Pair, names: Sequence[str]) -> list[str]:
    """Return the DNS names that a certificate does not cover, whether or not clients trust its CA.

    Raises:
        OSError: the pair cannot be loaded.
    """
    if not names:
        return []
    server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    server.load_cert_chain(pair.certificate, pair.key, password="")
    client.load_verify_locations(pair.certificate)
    client.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # trust the certificate itself
    client.hostname_checks_common_name = False

    def is_missing(name: str) -> bool:
        try:
            handshake(server, client, name)
        except ssl.SSLCertVerificationError as error:
            return error.verify_code == HOSTNAME_MISMATCH
        return False

    return list(filter(is_missing, names))
