"""Signs access tokens for a temporary server, in place of the identity provider."""

import base64
import json
import time
from collections.abc import Mapping

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

_LIFETIME = 600  # seconds


class OwnIssuer:
    """A key that exists only in memory. `public_key` is its public half, as PEM."""

    def __init__(self) -> None:
        self._key = rsa.generate_private_key(65537, 2048)
        pem = self._key.public_key().public_bytes(
            serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
        )
        self.public_key = pem.decode().strip()

    def token(self, claims: Mapping[str, object]) -> str:
        """Return a JWT (RFC 7519) with these claims, which is signed with RS256."""
        now = int(time.time())
        parts = ({"alg": "RS256"}, {**claims, "iat": now, "exp": now + _LIFETIME})
        signed = ".".join(_encoded(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{_encoded(self._key.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))}"


def _encoded(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")
