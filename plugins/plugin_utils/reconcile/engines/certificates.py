"""Says who can log in with a certificate of the auth method `cert`. Pure functions."""

from collections.abc import Mapping
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256

from ..operator_clients import listed

# The fields that limit which certificates of a CA can log in. An empty one limits nothing.
LIMITS = (
    "allowed_common_names",
    "allowed_dns_sans",
    "allowed_email_sans",
    "allowed_names",
    "allowed_organizational_units",
    "allowed_organizations",
    "allowed_uri_sans",
    "required_extensions",
)

Json = Mapping[str, Any]


def parse(login: Json) -> list[x509.Certificate]:
    """Return the certificates in the field `certificate`; none if it is not valid."""
    try:
        return x509.load_pem_x509_certificates(str(login.get("certificate")).encode())
    except ValueError:
        return []


def is_authority(certificate: x509.Certificate) -> bool:
    """Return whether a certificate is that of a CA."""
    return any(isinstance(each.value, x509.BasicConstraints) and each.value.ca for each in certificate.extensions)


def holders(login: Json) -> str:
    """Describe who can log in. The fingerprint shows a change of the certificate, even if its subject stays."""
    trusted = " or ".join(
        f"{'a certificate from' if is_authority(each) else 'the certificate'} {each.subject.rfc4514_string()} "
        f"(SHA-256 {each.fingerprint(SHA256()).hex()[:16]})"
        for each in parse(login)
    )
    limits = [f"{name} = {', '.join(sorted(listed(login[name])))}" for name in LIMITS if login.get(name)]
    return " and ".join([trusted or "an unknown certificate", *limits])


def accepts_fewer(before: Json, after: Json) -> bool:
    """Return whether a change can lock out a client. `before` and `after` have the fields that differ."""
    return "certificate" in after or any(
        name == "required_extensions" or not before.get(name) or set(listed(before[name])) - set(listed(after[name]))
        for name in LIMITS
        if after.get(name)
    )
