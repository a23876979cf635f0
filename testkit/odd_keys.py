"""Valid private keys that the servers cannot load."""

import math

from cryptography.hazmat.primitives.asymmetric import rsa


def unreadable_key() -> rsa.RSAPrivateKey:
    """Return a valid RSA key whose exponent is too large for the servers' TLS library.

    No usual tool makes such a key, so the check of TLS files has no rule for it, and tests can reach the rollback with it.
    """
    numbers = rsa.generate_private_key(65537, 2048).private_numbers()
    totient = (numbers.p - 1) * (numbers.q - 1)
    exponent = next(each for each in range(2**33 + 1, 2**34, 2) if math.gcd(each, totient) == 1)
    own = pow(exponent, -1, totient)
    one, other = rsa.rsa_crt_dmp1(own, numbers.p), rsa.rsa_crt_dmq1(own, numbers.q)
    public = rsa.RSAPublicNumbers(exponent, numbers.p * numbers.q)
    return rsa.RSAPrivateNumbers(numbers.p, numbers.q, own, one, other, numbers.iqmp, public).private_key()
