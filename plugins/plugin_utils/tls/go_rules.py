"""What Go refuses in a certificate although OpenSSL accepts it. The server and `bao` are written in Go.

Each function returns the object of a sentence such as "The certificate has …", or "" if Go accepts the certificate.
tests/integration/tls/test_chains.py compares these rules with both programs.
"""

import warnings

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from cryptography.x509.oid import ExtensionOID, PublicKeyAlgorithmOID, SignatureAlgorithmOID

# Some public root CAs have the serial number 0, which all clients accept.
warnings.filterwarnings("ignore", "Parsed a serial number which wasn't positive")

_CURVES = (ec.SECP224R1, ec.SECP256R1, ec.SECP384R1, ec.SECP521R1)
_HASHES = (hashes.SHA256, hashes.SHA384, hashes.SHA512)
_CONSTRAINTS = (x509.DNSName, x509.IPAddress, x509.RFC822Name, x509.UniformResourceIdentifier)


def certificate_fault(cert: x509.Certificate) -> str:
    """Return what keeps Go from using a certificate in any place of a chain."""
    key = cert.public_key()
    if cert.serial_number < 0:
        return "a negative serial number"
    if cert.public_key_algorithm_oid == PublicKeyAlgorithmOID.RSASSA_PSS:
        return "a key of the type RSA-PSS"
    if not isinstance(key, rsa.RSAPublicKey | ed25519.Ed25519PublicKey) and not (
        isinstance(key, ec.EllipticCurvePublicKey) and isinstance(key.curve, _CURVES)
    ):
        return "a key that is not P-256, P-384, P-521, Ed25519 or RSA"
    for extension in cert.extensions:
        if extension.critical and isinstance(constraints := extension.value, x509.NameConstraints):
            subtrees = [*(constraints.permitted_subtrees or ()), *(constraints.excluded_subtrees or ())]
            if not all(isinstance(each, _CONSTRAINTS) for each in subtrees):
                return "a critical name constraint of a type such as dirName"
    return ""


def extension_fault(cert: x509.Certificate) -> str:
    """Return what keeps Go from accepting a certificate in a chain, although a server can start with it."""
    critical = (each for each in cert.extensions if each.critical and each.oid != ExtensionOID.POLICY_MAPPINGS)
    unknown = [each.oid for each in critical if isinstance(each.value, x509.UnrecognizedExtension)]
    return f"the unknown critical extension {unknown[0].dotted_string}" if unknown else ""


def signature_fault(cert: x509.Certificate, issuer: x509.Certificate) -> str:
    """Return what keeps Go from accepting a valid signature."""
    try:
        digest, key = cert.signature_hash_algorithm, issuer.public_key()
    except UnsupportedAlgorithm:
        return "a signature of an unknown type"
    if cert.issuer.public_bytes() != issuer.subject.public_bytes():
        return "another encoding of the issuer's name than the CA's certificate"
    if digest is None or certificate_fault(issuer):  # EdDSA has no hash, and one cause gives one message
        return ""
    if not isinstance(digest, _HASHES):
        return f"a signature with the hash {digest.name}"
    if cert.signature_algorithm_oid == SignatureAlgorithmOID.RSASSA_PSS and isinstance(key, rsa.RSAPublicKey):
        try:
            key.verify(
                cert.signature, cert.tbs_certificate_bytes, padding.PSS(padding.MGF1(digest), digest.digest_size), digest
            )
        except InvalidSignature:
            return "a PSS signature whose salt is not as long as its hash"
    return ""
