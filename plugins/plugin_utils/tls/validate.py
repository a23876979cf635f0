"""Validates a server's certificate, key and CA file on the controller, before they are copied to a host.

A handshake (openssl.py) and the rules of Go (go_rules.py) decide whether clients accept a chain. This module explains a
refusal.
"""

import base64
import datetime as dt
import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes
from cryptography.x509.oid import ExtendedKeyUsageOID, SignatureAlgorithmOID

from ...module_utils.errors import PemError
from ...module_utils.node import certificates
from ...module_utils.node.certificates import Certificate
from . import go_rules, openssl

MAX_CHAIN = 8
_SUPPORTED_CURVES = (ec.SECP256R1, ec.SECP384R1, ec.SECP521R1)  # supported by Go's crypto/tls
# The OID prime-field (RFC 3279), which a key has only if it lists the parameters of its curve. Go reads only named curves.
_EXPLICIT_CURVE = bytes.fromhex("06072a8648ce3d0101")
_RSA_PSS = bytes.fromhex(
    "06092a864886f70d01010a"
)  # the OID of RFC 4055. The library reads such a key as an ordinary RSA key.
_CONVERT_CURVE = "Convert the private key with `openssl ec -param_enc named_curve -in FILE`."
_RSA_BITS = 2048
_SHA1 = (SignatureAlgorithmOID.RSA_WITH_SHA1, SignatureAlgorithmOID.ECDSA_WITH_SHA1)
_USUAL_WARN_DAYS = 30


@dataclass(frozen=True)
class Pem:
    """Content of a PEM file as pem.py reads it, with its variable and path for messages."""

    variable: str
    path: str
    text: str

    def __str__(self) -> str:
        return f"{self.variable} ({self.path})"


@dataclass(frozen=True)
class Defect:
    """A reason for which some clients refuse files with which the server starts, so that they may be in use.

    Attributes:
        message: the reason and its remedy.
        certificates: SHA-256 of the certificates that cause it.
    """

    message: str
    certificates: frozenset[str]


@dataclass(frozen=True)
class CheckResult:
    """Result of the validation.

    Attributes:
        problems: errors, a message for each.
        defects: errors in new files, which must not stop the work on a server that already has these files.
        warnings: warnings, a message for each.
        certificate: the server's certificate; None if only the CA file was checked.
        trust: the certificates in the CA file.
        authorities: SHA-256 of those in `trust` that the certificate is valid with.
    """

    problems: tuple[str, ...]
    defects: tuple[Defect, ...]
    warnings: tuple[str, ...] = ()
    certificate: Certificate | None = None
    trust: tuple[Certificate, ...] = ()
    authorities: tuple[str, ...] = ()


def check(
    *,
    certificate: Pem,
    key: Pem,
    ca: Pem,
    names: Sequence[str],
    warn_days: int,
    system: bool = False,
    extra_names: Sequence[str] = (),
) -> CheckResult:
    """Validate a server's TLS files.

    Args:
        certificate: the server's certificate, followed by intermediate certificates.
        key: its private key.
        ca: the CAs that clients trust.
        names: DNS names that the certificate must have.
        warn_days: days before the expiry at which warnings start, as in `vault_server_tls_warn_days`.
        system: `ca` is the CA store of the operating system, whose certificates are not validated.
        extra_names: DNS names that cause only a warning if the certificate lacks them.

    Raises:
        PemError: a file cannot be parsed.
    """
    chain, roots, private = _certificates(certificate), _certificates(ca, whole=not system), _private_key(key)
    leaf, now = chain[0], dt.datetime.now(dt.UTC)
    _refuse_wrong_order(chain, private, certificate)
    verdict = openssl.verify(certificate.text, key.text, ca.text, names)
    path = [x509.load_der_x509_certificate(der) for der in verdict.path]
    signed_by = [root for root in roots if _path(chain, root, now)]
    valid_with = signed_by or path[-1:]
    signature_defects = [
        _go_defect(fault, certificate, cert, issuer)
        for cert, issuer in itertools.pairwise(path)
        if (fault := go_rules.extension_fault(cert) or go_rules.signature_fault(cert, issuer))
    ]
    signature_defects += [_go_defect(fault, ca, root) for root in path[-1:] if (fault := go_rules.extension_fault(root))]
    problems = [
        *(
            list(_key_problems(leaf, private, certificate, key))
            or [each.message for each in _go_defects([leaf], certificate)]
        ),
        *(() if system else _ca_problems(roots, ca)),
    ]
    if not signed_by and (verdict.refusal or signature_defects):
        problems.append(_chain_problem(chain, roots, now, certificate, ca))
    if verdict.refusal:
        problems += [
            *_strict_problems(chain, valid_with, certificate, ca),
            *_name_problems([name.rstrip(".") for name in _names(leaf)], names, certificate),  # OpenSSL reports the dot
            *_validity_problems(leaf, now, certificate),
            *_usage_problems(leaf, certificate),
        ]
    defects = [*_go_defects(chain[1:], certificate), *_go_defects(valid_with if system else roots, ca), *signature_defects]
    if verdict.refusal and not problems:
        message = f"Clients that trust {ca} refuse {certificate}: {verdict.refusal}"
        defects.append(Defect(message, frozenset(map(_sha256, [*chain, *valid_with]))))
    return CheckResult(
        tuple(problems),
        tuple(defects),
        (
            *_expiry_warnings(chain, now, warn_days, certificate),
            *_browser_warnings(leaf, key),
            *_name_problems(_names(leaf), extra_names, certificate),
        ),
        _identity(leaf),
        tuple(map(_identity, roots)),
        tuple(map(_sha256, valid_with)),
    )


def check_ca(ca: Pem) -> CheckResult:
    """Validate only the CA file, for a server whose certificate is not in the inventory.

    Raises:
        PemError: it cannot be parsed.
    """
    roots = _certificates(ca)
    return CheckResult(tuple(_ca_problems(roots, ca)), tuple(_go_defects(roots, ca)), trust=tuple(map(_identity, roots)))


def _go_defects(certs: Sequence[x509.Certificate], source: Pem) -> list[Defect]:
    return [_go_defect(fault, source, cert) for cert in certs if (fault := go_rules.certificate_fault(cert))]


def _go_defect(fault: str, source: Pem, *certs: x509.Certificate) -> Defect:
    remedy = "Have it issued again, or remove it from this file if the chain does not need it."
    message = f"{source} has {fault} in {_subjects(certs[:1])}, which the server and `bao` refuse. {remedy}"
    return Defect(message, frozenset(map(_sha256, certs)))


def _sha256(cert: x509.Certificate) -> str:
    return cert.fingerprint(hashes.SHA256()).hex()


def _identity(cert: x509.Certificate) -> Certificate:
    return certificates.read(cert.public_bytes(serialization.Encoding.DER))


def _expiry_warnings(chain: Sequence[x509.Certificate], now: dt.datetime, warn_days: int, certificate: Pem) -> Iterator[str]:
    """Warn about the certificate in the file that expires first, because clients verify the whole chain."""
    first = min(chain, key=lambda each: each.not_valid_after_utc)
    left = first.not_valid_after_utc - now
    lifetime = chain[0].not_valid_after_utc - chain[0].not_valid_before_utc
    limit = dt.timedelta(days=warn_days)
    # Shorten the warning period for short-lived certificates, unless the operator has set a longer period than usual.
    if warn_days <= _USUAL_WARN_DAYS:
        limit = min(limit, lifetime * certificates.WARNING_SHARE)
    if dt.timedelta(0) <= left < limit:
        which = "" if first == chain[0] else f", the intermediate certificate {first.subject.rfc4514_string()!r},"
        yield f"{certificate}{which} expires in {left.days} days, on {first.not_valid_after_utc:%Y-%m-%d}. Renew it."


def _browser_warnings(leaf: x509.Certificate, key: Pem) -> Iterator[str]:
    """Warn about keys that the server supports but Chrome refuses (tested with Chromium 156)."""
    public = leaf.public_key()
    p521 = isinstance(public, ec.EllipticCurvePublicKey) and isinstance(public.curve, ec.SECP521R1)
    if p521 or isinstance(public, ed25519.Ed25519PublicKey):
        kind = "P-521" if p521 else "Ed25519"
        yield f"{key} has the type {kind}, which Chrome refuses. Use a key with P-256, P-384 or RSA, and a new certificate."


def _certificates(pem: Pem, *, whole: bool = True) -> list[x509.Certificate]:
    try:
        parsed = x509.load_pem_x509_certificates(pem.text.encode())
        for cert in parsed if whole else ():  # the library parses lazily, so access each field to detect errors now
            _ = cert.subject, cert.issuer, cert.extensions, cert.public_key(), _identity(cert)
    except Exception as error:  # the library raises many different exception types
        raise PemError(f"{pem} contains an invalid certificate: {error}. Have it issued again.") from error
    if whole and (explicit := [cert for cert in parsed if _EXPLICIT_CURVE in cert.tbs_certificate_bytes]):
        raise PemError(
            f"{pem} has a key with explicit curve parameters in {_subjects(explicit)}, which the server cannot read. "
            f"{_CONVERT_CURVE} Then have the certificate issued again, for a request from the converted key."
        )
    return parsed


def _private_key(pem: Pem) -> PrivateKeyTypes:
    try:
        der = base64.b64decode("".join(pem.text.splitlines()[1:-1]))
        if _RSA_PSS in der:
            raise PemError(
                f"{pem} has the type RSA-PSS, with which the server does not start. Use a key with P-256, P-384 or "
                "ordinary RSA, and a new certificate."
            )
        if _EXPLICIT_CURVE in der:
            raise PemError(f"{pem} has explicit curve parameters, which the server cannot read. {_CONVERT_CURVE}")
        return serialization.load_pem_private_key(pem.text.encode(), password=None)
    except ValueError, UnsupportedAlgorithm:
        # Omit the parser's message, which could contain a part of the key.
        raise PemError(f"{pem} contains an invalid private key. Copy the file again.") from None


def _public_key_der(key: object) -> bytes:
    encoding, form = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    return key.public_bytes(encoding, form)  # type: ignore[attr-defined, no-any-return]


def _refuse_wrong_order(chain: Sequence[x509.Certificate], private: PrivateKeyTypes, certificate: Pem) -> None:
    keys, own = [_public_key_der(cert.public_key()) for cert in chain], _public_key_der(private.public_key())
    if own in keys[1:] and own != keys[0]:
        raise PemError(
            f"{certificate} has the wrong order: the server's certificate is number {keys.index(own) + 1} of {len(keys)}. "
            "Put it first, and the intermediate certificates after it."
        )


def _key_problems(leaf: x509.Certificate, private: PrivateKeyTypes, certificate: Pem, key: Pem) -> Iterator[str]:
    if _public_key_der(leaf.public_key()) != _public_key_der(private.public_key()):
        yield f"{key} is not the key of {certificate}. Use the key and the certificate of the same request."
    if not _is_supported(private):
        yield (
            f"{key} has a type that the server does not support. Use a key with P-256, P-384, P-521, Ed25519, or RSA with "
            f"{_RSA_BITS} bits or more, and a new certificate."
        )


def _is_supported(private: PrivateKeyTypes) -> bool:
    """Return whether Go's TLS library supports a key. With an unsupported key, the server would fail to restart."""
    if isinstance(private, rsa.RSAPrivateKey):
        return private.key_size >= _RSA_BITS
    if isinstance(private, ec.EllipticCurvePrivateKey):
        return isinstance(private.curve, _SUPPORTED_CURVES)
    return isinstance(private, ed25519.Ed25519PrivateKey)


def _path(chain: Sequence[x509.Certificate], root: x509.Certificate, now: dt.datetime | None) -> list[x509.Certificate]:
    """Return the CAs whose signatures lead from the server's certificate to `root`, or []. With `now`, they must be valid.

    Like OpenSSL, this follows the first issuer in the file, and does not continue after a self-signed certificate.
    """
    issuers = [cert for cert in (root, *chain[1:]) if now is None or _is_valid_at(cert, now)]
    path = [chain[0]]
    while root in issuers and len(path) <= MAX_CHAIN:
        if _issued_by(path[-1], root):
            return [*path[1:], root]
        issuer = next((cert for cert in issuers if cert != path[-1] and _issued_by(path[-1], cert)), None)
        if issuer is None or _is_root(path[-1]):
            break
        path.append(issuer)
    return []


def _chain_problem(
    chain: Sequence[x509.Certificate], roots: Sequence[x509.Certificate], now: dt.datetime, certificate: Pem, ca: Pem
) -> str:
    """Return why a chain leads to no certificate in the CA file."""
    leaf, self_signed = chain[0], [cert for cert in chain[1:] if _is_root(cert)]
    if weak := [cert for cert in chain if cert.signature_algorithm_oid in _SHA1 and not _is_root(cert)]:
        return f"{certificate} has a SHA-1 signature in {_subjects(weak)}, which clients refuse. Have it issued again."
    for cert in (cert for root in roots for cert in _path(chain, root, None) if not _is_valid_at(cert, now)):
        state = (
            f"expired on {cert.not_valid_after_utc:%Y-%m-%d %H:%M} UTC. Get its new certificate, or use another CA."
            if now > cert.not_valid_after_utc
            else f"is not valid before {cert.not_valid_before_utc:%Y-%m-%d %H:%M} UTC. Check the clock of this machine."
        )
        return f"The CA {_subjects([cert])} in {ca if cert in roots else certificate} {state}"
    shorter = [leaf, *(cert for cert in chain[1:] if cert not in self_signed)]
    if any(_path(shorter, root, now) for root in roots):
        return (
            f"{certificate} has both forms of a cross-signed CA. Clients stop at the self-signed one, which is not in {ca}. "
            f"Remove the self-signed {_subjects(self_signed)} from the certificate file."
        )
    return (
        f"{certificate} does not chain to {ca}: its issuer {leaf.issuer.rfc4514_string()!r} is not in that file, and no "
        "intermediate certificate connects them. Append the intermediate certificates to the certificate file."
    )


def _ca_problems(roots: Sequence[x509.Certificate], ca: Pem) -> Iterator[str]:
    """Refuse intermediate certificates, and two CAs that clients cannot distinguish.

    Some clients accept an intermediate certificate as a trusted CA, others do not.

    OpenSSL finds an issuer by its name. Among several, it uses the one whose key identifier is in the certificate (RFC 5280,
    section 4.2.1.1). Without identifiers it uses the first one, and refuses certificates of the other.
    """
    for index, cert in enumerate(roots):
        if not _is_root(cert):
            yield (
                f"{ca} contains {cert.subject.rfc4514_string()!r}, which is not self-signed. Move intermediate certificates "
                "to the certificate file, after the server's certificate. Keep only root CAs here."
            )
        if any(_is_ambiguous(cert, other) for other in roots[:index]):
            yield (
                f"{ca} contains two certificates of {cert.subject.rfc4514_string()!r} that clients cannot distinguish. The "
                "new CA needs another name, or both need subject key identifiers."
            )


def _strict_problems(
    chain: Sequence[x509.Certificate], valid_with: Sequence[x509.Certificate], certificate: Pem, ca: Pem
) -> Iterator[str]:
    """Report certificates that fail Python 3.13's strict verification (VERIFY_X509_STRICT; RFC 5280, section 4.2.1)."""
    without = [cert for cert in chain if not _is_root(cert) and not _issuers_key_id(cert)]
    if without:
        yield (
            f"{certificate} has no authority key identifier in {_subjects(without)}. Clients with Python 3.13 refuse it. "
            "Have it issued again with this extension."
        )
    # Clients ignore a certificate that has issued no other, such as a second copy of the server's own.
    intermediates = [cert for cert in chain[1:] if not _is_root(cert) and any(_issued_by(each, cert) for each in chain)]
    # Report the CAs only if all of them lack an extension, because one valid CA is enough for clients.
    incomplete = valid_with if all(_missing_extensions(cert) for cert in valid_with) else ()
    for source, certs in ((certificate, intermediates), (ca, incomplete)):
        if refused := [cert for cert in certs if _missing_extensions(cert)]:
            missing = ", ".join(dict.fromkeys(each for cert in refused for each in _missing_extensions(cert)))
            yield (
                f"{source} has no {missing} in {_subjects(refused)}. Clients with Python 3.13 refuse its certificates. "
                "Use a CA that has these extensions."
            )


def _missing_extensions(cert: x509.Certificate) -> list[str]:
    """Return the extensions that a CA's certificate needs but does not have."""
    usage, constraints = _extension(cert, x509.KeyUsage), _extension(cert, x509.BasicConstraints)
    has = {
        "subject key identifier": bool(_key_id(cert)),
        "key usage keyCertSign": usage is not None and usage.value.key_cert_sign,
        "critical basic constraints CA:TRUE": constraints is not None and constraints.critical and constraints.value.ca,
    }
    return [name for name, present in has.items() if not present]


def _subjects(certs: Sequence[x509.Certificate]) -> str:
    return " and ".join(repr(cert.subject.rfc4514_string()) for cert in certs)


def _issuers_key_id(cert: x509.Certificate) -> bytes | None:
    found = _extension(cert, x509.AuthorityKeyIdentifier)
    return found.value.key_identifier if found else None


def _extension[Extension: x509.ExtensionType](
    cert: x509.Certificate, kind: type[Extension]
) -> x509.Extension[Extension] | None:
    try:
        return cert.extensions.get_extension_for_class(kind)
    except x509.ExtensionNotFound:
        return None


def _is_ambiguous(cert: x509.Certificate, other: x509.Certificate) -> bool:
    same_name, same_key = (
        cert.subject == other.subject,
        _public_key_der(cert.public_key()) == _public_key_der(other.public_key()),
    )
    return same_name and not same_key and (not _key_id(cert) or _key_id(cert) == _key_id(other))


def _key_id(cert: x509.Certificate) -> bytes:
    found = _extension(cert, x509.SubjectKeyIdentifier)
    return found.value.digest if found else b""


def _is_root(cert: x509.Certificate) -> bool:
    """Return whether a certificate is self-signed. Clients do not verify the signature of a root, so it may be SHA-1."""
    if cert.signature_algorithm_oid in _SHA1:
        return cert.subject == cert.issuer and _issuers_key_id(cert) in (None, _key_id(cert))
    return _issued_by(cert, cert)


def _issued_by(child: x509.Certificate, parent: x509.Certificate) -> bool:
    try:
        child.verify_directly_issued_by(parent)
    except ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm:
        return False
    return True


def _is_valid_at(cert: x509.Certificate, now: dt.datetime) -> bool:
    return cert.not_valid_before_utc <= now <= cert.not_valid_after_utc


def _names(leaf: x509.Certificate) -> list[str]:
    found = _extension(leaf, x509.SubjectAlternativeName)
    return found.value.get_values_for_type(x509.DNSName) if found else []


def _name_problems(covered: Sequence[str], names: Sequence[str], certificate: Pem) -> Iterator[str]:
    missing = [name for name in names if not any(covers(pattern, name) for pattern in covered)]
    if missing:
        present = ", ".join(covered) or "no DNS name"
        yield f"{certificate} does not name {', '.join(missing)}. It has {present}. Have it issued with all names."


def covers(pattern: str, name: str) -> bool:
    """Return whether a DNS name in a certificate covers `name`. A wildcard replaces exactly the first label (RFC 6125)."""
    pattern, name = pattern.lower(), name.lower().rstrip(".")
    if pattern == name:
        return True
    head, _, tail = pattern.partition(".")
    _, _, name_tail = name.partition(".")
    return head == "*" and "." in tail and tail == name_tail


def _validity_problems(leaf: x509.Certificate, now: dt.datetime, certificate: Pem) -> Iterator[str]:
    if now < leaf.not_valid_before_utc:
        start = f"{leaf.not_valid_before_utc:%Y-%m-%d %H:%M} UTC"
        yield f"{certificate} is not valid before {start}. Check the clock of this machine."
    if now > leaf.not_valid_after_utc:
        yield f"{certificate} expired on {leaf.not_valid_after_utc:%Y-%m-%d %H:%M} UTC. Renew it."


def _usage_problems(leaf: x509.Certificate, certificate: Pem) -> Iterator[str]:
    usages = _extension(leaf, x509.ExtendedKeyUsage)
    if usages and not {ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.ANY_EXTENDED_KEY_USAGE} & set(usages.value):
        yield f"{certificate} is not for TLS servers. Have it issued with the extended key usage serverAuth."
