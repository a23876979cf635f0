"""What Go refuses in a certificate although OpenSSL accepts it. The server and `bao` are written in Go.

tests/integration/tls/test_chains.py compares these rules with both programs.
"""

import warnings

from cryptography import x509
from cryptography.x509.oid import PublicKeyAlgorithmOID

# Some public root CAs have the serial number 0, which all clients accept.
warnings.filterwarnings("ignore", "Parsed a serial number which wasn't positive")


def unusable(cert: x509.Certificate) -> str:
    """Return what keeps Go from using a certificate in any place of a chain, or ""."""
    if cert.serial_number < 0:
        return "a negative serial number"
    if cert.public_key_algorithm_oid == PublicKeyAlgorithmOID.RSASSA_PSS:
        return "a key of the type RSA-PSS"
    return ""
