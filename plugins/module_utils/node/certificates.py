"""Reads X.509 certificates and revocation lists with the standard library, because hosts have no other Python packages.

It does not verify signatures. listeners.py and handshake.py do that with a TLS handshake.
"""

from __future__ import annotations

import base64
import datetime as dt
import hashlib
import re
import ssl
from collections.abc import Iterator
from dataclasses import dataclass, replace

WARNING_SHARE = 1 / 4  # warn only if less than this fraction of the lifetime is left. Renewal starts at a third
_PEM_CERTIFICATE_RE = re.compile(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.DOTALL)
_VERSION, _UTC_TIME, _GENERALIZED_TIME, _BMP_STRING = 0xA0, 0x17, 0x18, 0x1E  # DER tags (X.690); the first is [0] EXPLICIT
_LONG_FORM_LENGTH_BIT = 0x80
_ATTRIBUTE_NAMES_BY_OID = {  # DER of X.520 object identifiers
    b"\x55\x04\x03": "CN",
    b"\x55\x04\x06": "C",
    b"\x55\x04\x07": "L",
    b"\x55\x04\x08": "ST",
    b"\x55\x04\x0a": "O",
    b"\x55\x04\x0b": "OU",
    b"\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x19": "DC",
}


@dataclass(frozen=True)
class Certificate:
    """Identity and validity of a certificate.

    Attributes:
        sha256: SHA-256 of its DER, in hexadecimal.
        serial: serial number in hexadecimal, as `openssl x509 -serial` prints it.
        issuer: distinguished name of the issuer, such as `CN=Some CA,O=EGI`.
        subject: distinguished name of the subject.
        not_before: start of its validity, timezone-aware.
        not_after: end of its validity, timezone-aware.
        lifetime: seconds for which it was issued, even if an intermediate certificate ends its validity earlier.
    """

    sha256: str
    serial: str
    issuer: str
    subject: str
    not_before: dt.datetime
    not_after: dt.datetime
    lifetime: float

    def days_left(self, now: float) -> float:
        """Return the days until it expires; negative if it has expired.

        Args:
            now: seconds since the epoch.
        """
        return round((self.not_after.timestamp() - now) / 86_400, 2)

    def as_dict(self, now: float) -> dict[str, object]:
        """Return the certificate in the format of the modules' results.

        Args:
            now: seconds since the epoch.
        """
        return {
            "sha256": self.sha256,
            "serial": self.serial,
            "issuer": self.issuer,
            "subject": self.subject,
            "not_before": self.not_before.isoformat(),
            "not_before_seconds": self.not_before.timestamp(),
            "not_after": self.not_after.isoformat(),
            "not_after_seconds": self.not_after.timestamp(),
            "lifetime_seconds": self.lifetime,
            "days_left": self.days_left(now),
        }


def from_pem(text: str) -> list[bytes]:
    """Return the DER of each certificate in a PEM text.

    Raises:
        ValueError: a certificate is not valid base64.
    """
    return [ssl.PEM_cert_to_DER_cert(match[0]) for match in _PEM_CERTIFICATE_RE.finditer(text)]


def fingerprints(text: str) -> list[str]:
    """Return the SHA-256 of each certificate in a PEM text; see `from_pem`."""
    return [fingerprint(der) for der in from_pem(text)]


def fingerprint(der: bytes) -> str:
    """Return the SHA-256 of a certificate."""
    return hashlib.sha256(der).hexdigest()


def read(der: bytes) -> Certificate:
    """Parse a certificate: Certificate → tbsCertificate → serialNumber, issuer, validity, subject (RFC 5280, section 4.1).

    Raises:
        ValueError, IndexError: this is not a certificate.
    """
    parts = list(_der_elements(_first_element(_first_element(der))))
    if parts[0][0] == _VERSION:
        parts = parts[1:]
    (_, serial), _algorithm, (_, issuer), (_, validity), (_, subject) = parts[:5]
    not_before, not_after = (_time(tag, text) for tag, text in _der_elements(validity))
    return Certificate(
        sha256=fingerprint(der),
        serial=serial.lstrip(b"\0").hex().upper(),
        issuer=_name(issuer),
        subject=_name(subject),
        not_before=not_before,
        not_after=not_after,
        lifetime=(not_after - not_before).total_seconds(),
    )


def first(text: str) -> Certificate:
    """Return the first certificate of a PEM chain, but with the chain's earliest expiry, because clients verify it all.

    Raises:
        ValueError, IndexError: there is no certificate, or one is not valid.
    """
    chain = [read(der) for der in from_pem(text)]
    return replace(chain[0], not_after=min(certificate.not_after for certificate in chain))


def next_update(text: str) -> dt.datetime:
    """Return when a revocation list in PEM format expires: the second time in its tbsCertList (RFC 5280, section 5.1).

    Raises:
        ValueError, IndexError: this is not a revocation list, or it has no end.
    """
    der = base64.b64decode(re.sub("-----[^-]+-----", "", text))
    parts = _der_elements(_first_element(_first_element(der)))
    return [_time(tag, content) for tag, content in parts if tag in (_UTC_TIME, _GENERALIZED_TIME)][1]


def _time(tag: int, text: bytes) -> dt.datetime:
    form = "%y%m%d%H%M%SZ" if tag == _UTC_TIME else "%Y%m%d%H%M%SZ"
    return dt.datetime.strptime(text.decode("ascii"), form).replace(tzinfo=dt.UTC)


def _name(der: bytes) -> str:
    """Return a distinguished name as text: RDNSequence → SET → SEQUENCE of type and value."""
    attributes = []
    for _, relative in _der_elements(der):
        for _, attribute in _der_elements(relative):
            (_, kind), (tag, value) = _der_elements(attribute)
            text = value.decode("utf-16-be" if tag == _BMP_STRING else "utf-8", errors="replace")
            attributes.append(f"{_ATTRIBUTE_NAMES_BY_OID.get(kind, kind.hex())}={text}")
    return ",".join(reversed(attributes))


def _first_element(der: bytes) -> bytes:
    """Return the content of the first DER element."""
    for _, content in _der_elements(der):
        return content
    raise ValueError("not valid DER")


def _der_elements(der: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield tag and content of each element of a DER sequence (X.690, section 8.1)."""
    offset = 0
    while offset < len(der):
        tag, length = der[offset], der[offset + 1]
        offset += 2
        if length & _LONG_FORM_LENGTH_BIT:
            octets = length & ~_LONG_FORM_LENGTH_BIT
            length = int.from_bytes(der[offset : offset + octets], "big")
            offset += octets
        yield tag, der[offset : offset + length]
        offset += length
