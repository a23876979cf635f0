"""Helpers that create certificate signing requests (CSRs), and inspect the issued certificates."""

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


def request_for(common_name: str, *others: str | x509.GeneralName) -> str:
    """Return a certificate signing request as PEM. Its private key is discarded."""
    subject = [x509.NameAttribute(x509.NameOID.COMMON_NAME, common_name)] if common_name else []
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name(subject))
    if others:
        names = [x509.DNSName(each) if isinstance(each, str) else each for each in others]
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    signed = builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    return signed.public_bytes(serialization.Encoding.PEM).decode()


def names_in(chain: str) -> set[str]:
    """Return the DNS names of the first certificate."""
    extensions = x509.load_pem_x509_certificates(chain.encode())[0].extensions
    return set(extensions.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(x509.DNSName))
