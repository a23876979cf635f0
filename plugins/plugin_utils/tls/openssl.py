"""Asks OpenSSL whether the controller and the nodes would accept a server, with a handshake in memory."""

import ctypes
import os
import ssl
from collections.abc import Sequence
from dataclasses import dataclass

from ...module_utils.node.handshake import HOSTNAME_MISMATCH, handshake

_MFD_CLOEXEC = 1
_OTHER_IDENTIFIER = (
    "The authority key identifier of a certificate does not match its CA. Use the CA's certificate under which it was "
    "issued, or have it issued again."
)
_OUTSIDE_CONSTRAINTS = "The name constraints of a CA do not allow all its names. Have it issued by another CA."
_REMEDIES = {  # by X509_V_ERR_* in x509_vfy.h
    2: _OTHER_IDENTIFIER,  # validate.py has explained the other causes of a missing issuer before
    19: _OTHER_IDENTIFIER,
    20: _OTHER_IDENTIFIER,
    25: "The `pathlen` of a CA does not allow so many intermediate CAs below it. Have it issued by another CA.",
    26: "The certificate, and each CA with an extended key usage, must list serverAuth. A key usage of the certificate must "
    "list digitalSignature. Have it issued again.",
    47: _OUTSIDE_CONSTRAINTS,
    48: _OUTSIDE_CONSTRAINTS,
    HOSTNAME_MISMATCH: "Have it issued with all names, each without a final dot.",
    67: "Have it issued by a CA whose keys are P-256, P-384, or RSA with 2048 bits or more.",
}


@dataclass(frozen=True)
class Verdict:
    """The result of the handshakes.

    Attributes:
        path: if they succeed, the DER of the certificates that the client has used, from the server's to the root.
        refusal: if not, OpenSSL's reason and a remedy.
    """

    path: tuple[bytes, ...] = ()
    refusal: str = ""


def verify(chain: str, key: str, ca: str, names: Sequence[str]) -> Verdict:
    """Connect to a server with this chain and key under each name, as a client that trusts `ca`. All three are PEM."""
    path: list[bytes] = []
    try:
        server, client = _server(chain + key), _client(ca)
        for name in names:
            path = handshake(server, client, name.rstrip(".")).get_verified_chain()  # HTTP clients remove that dot too
    except ssl.SSLCertVerificationError as error:
        remedy = _REMEDIES.get(error.verify_code, "Have it issued again.")
        return Verdict(refusal=f"{error.verify_message.rstrip('.')}. {remedy}")
    except (ssl.SSLError, ValueError) as error:  # ValueError: a name is invalid
        return Verdict(refusal=f"{error}. Have it issued again.")
    return Verdict(path=tuple(path))


def _client(ca: str) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=ca)  # as in api/transport.py
    context.verify_flags &= ~ssl.VERIFY_X509_PARTIAL_CHAIN  # Python 3.11 on the nodes does not set it
    context.hostname_checks_common_name = False  # Go ignores the Common Name
    return context


def _server(chain_and_key: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.set_ciphers("ALL:@SECLEVEL=0")  # the client must judge the strength
    # `ssl` reads a key only from a path, and the key must not reach a disk. Some builds of Python lack os.memfd_create.
    descriptor = ctypes.CDLL(None, use_errno=True).memfd_create(b"tls", _MFD_CLOEXEC)
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), f"memfd_create: {os.strerror(ctypes.get_errno())}")
    with os.fdopen(descriptor, "w", encoding="ascii") as file:
        file.write(chain_and_key)
        file.flush()
        context.load_cert_chain(f"/proc/self/fd/{descriptor}", password="")
    return context
