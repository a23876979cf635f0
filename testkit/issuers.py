"""CAs that issue good and faulty certificates."""

import datetime as dt
from collections.abc import Sequence
from typing import Any, Self

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from testkit.authority import SIGNS

NOW = dt.datetime.now(dt.UTC).replace(microsecond=0)  # a handshake uses the real clock
NAMES = ("node.example.org", "vault.example.org")


class Issuer:
    """A CA, or an intermediate CA with an `issuer`. `without`: an extension that its certificate does not have."""

    def __init__(
        self, name: str, issuer: Self | None = None, *, days: int = 3650, without: str = "", key: Any = None
    ) -> None:
        self.key = key or ec.generate_private_key(ec.SECP256R1())
        self.name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
        above = issuer or self
        certificate = builder(self.name, above.name, self.key.public_key(), days=days)
        certificate = certificate.add_extension(
            x509.BasicConstraints(ca=True, path_length=None), critical=without != "critical"
        )
        if without != "identifier":
            certificate = certificate.add_extension(
                x509.SubjectKeyIdentifier.from_public_key(self.key.public_key()), critical=False
            )
        if without != "usage":
            certificate = certificate.add_extension(SIGNS, critical=True)
        self.certificate = certificate.add_extension(above.identifier, critical=False).sign(above.key, hashes.SHA256())

    @property
    def identifier(self) -> x509.AuthorityKeyIdentifier:
        return x509.AuthorityKeyIdentifier.from_issuer_public_key(self.key.public_key())

    def issue(
        self,
        names: Sequence[str] = NAMES,
        *,
        days: int = 90,
        age: int = 100,
        usage: x509.ObjectIdentifier = ExtendedKeyUsageOID.SERVER_AUTH,
        strict: bool = True,
        key: Any = None,
    ) -> tuple[str, str]:
        """Return certificate and key as PEM. It is valid from `age` days ago until `days` from now."""
        key = key or ec.generate_private_key(ec.SECP256R1())
        subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "node")])
        leaf = builder(subject, self.name, key.public_key(), days=days, age=age)
        if names:
            leaf = leaf.add_extension(x509.SubjectAlternativeName([x509.DNSName(name) for name in names]), critical=False)
        if strict:
            leaf = leaf.add_extension(self.identifier, critical=False)
        leaf = leaf.add_extension(x509.ExtendedKeyUsage([usage]), critical=False)
        return pem(leaf.sign(self.key, hashes.SHA256())), key_pem(key)


def builder(subject: x509.Name, issuer: x509.Name, key: Any, days: int, age: int = 100) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key)
        .serial_number(x509.random_serial_number())
        .not_valid_before(NOW - dt.timedelta(days=age))
        .not_valid_after(NOW + dt.timedelta(days=days))
    )


def pem(certificate: x509.Certificate) -> str:
    return certificate.public_bytes(serialization.Encoding.PEM).decode()


def key_pem(key: Any) -> str:
    form, lock = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    return str(key.private_bytes(serialization.Encoding.PEM, form, lock).decode())


ROOT_CA = Issuer("root")
