"""Checks a user's certificate request."""

from __future__ import annotations

import datetime

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.serialization import Encoding

from .errors import RefusedError

_CSR_PARSE_ERRORS = (
    ValueError,
    UnsupportedAlgorithm,
    x509.InvalidVersion,
    x509.DuplicateExtension,
    x509.UnsupportedGeneralNameType,
)


def checked(pem: bytes, fqdn: str) -> bytes:
    """Validate that a CSR names only the host or its wildcard, and return it as PEM.

    All users share one ACME account, whose authorizations the CA caches. So this check is all that stops a user from getting
    a certificate for another user's name.
    """
    try:
        request = x509.load_pem_x509_csr(pem)
        signed = request.is_signature_valid
        names: list[object] = [name.value for name in request.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)]
        for extension in request.extensions:
            if isinstance(extension.value, x509.SubjectAlternativeName):
                names += [name.value if isinstance(name, x509.DNSName) else name for name in extension.value]
    except _CSR_PARSE_ERRORS:
        raise RefusedError("This is not a certificate request in PEM format.") from None
    if not signed:
        raise RefusedError("The signature of the certificate request is not valid.")
    if not names or not all(
        isinstance(name, str) and name.isascii() and name.lower() in (fqdn, f"*.{fqdn}") for name in names
    ):
        raise RefusedError(f"The certificate request must name {fqdn}, *.{fqdn} or both, and nothing else.")
    return request.public_bytes(Encoding.PEM)


def missing_option(pem: bytes) -> str:
    """Return the `openssl req` option that adds a CSR's common name to its alternative names; empty if it is there."""
    request = x509.load_pem_x509_csr(pem)
    if _names(request) == _alternative_names(request.extensions):
        return ""
    return f"-addext 'subjectAltName={','.join(f'DNS:{name}' for name in sorted(_names(request)))}'"


def renews(pem: bytes, chain: str) -> bool:
    """Return whether a CSR is a renewal: it has the same names as the unexpired certificate in `chain`, if there is one."""
    if not chain:
        return False
    last = x509.load_pem_x509_certificate(chain.encode())
    same = _alternative_names(last.extensions) == _names(x509.load_pem_x509_csr(pem))
    return same and last.not_valid_after_utc > datetime.datetime.now(datetime.UTC)


def _names(request: x509.CertificateSigningRequest) -> set[str]:
    common = request.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    return {str(attribute.value).lower() for attribute in common} | _alternative_names(request.extensions)


def _alternative_names(extensions: x509.Extensions) -> set[str]:
    lists = [extension.value for extension in extensions if isinstance(extension.value, x509.SubjectAlternativeName)]
    return {name.lower() for names in lists for name in names.get_values_for_type(x509.DNSName)}
