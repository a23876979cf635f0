"""Encrypts and decrypts secret values with a passphrase, in the same format as EGI's client.

Each value becomes a Fernet token. The encryption key is derived from the passphrase with PBKDF2-HMAC-SHA256. The salt is
stored in base64 as an extra value of the secret.
"""

from __future__ import annotations

import base64
import os
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import TYPE_CHECKING

from ..base import values
from ..base.messages import ProblemError, redacted, shortened
from ..base.settings import setting

if TYPE_CHECKING:
    from cryptography.fernet import Fernet

ITERATIONS = 390_000


@lru_cache(maxsize=1)  # `patch` needs the key several times
def _fernet(passphrase: str, salt: bytes) -> Fernet:
    import hashlib

    from cryptography.fernet import Fernet

    key = hashlib.pbkdf2_hmac("sha256", passphrase.encode(errors="surrogateescape"), salt, ITERATIONS)
    return Fernet(base64.urlsafe_b64encode(key))


def is_encrypted(stored: Mapping[str, object]) -> bool:
    """Return whether a secret was stored with a passphrase."""
    return setting("vault_salt") in stored


def encrypted(clear: Mapping[str, object], passphrase: str) -> dict[str, str]:
    """Encrypt each value, and add the salt. The format supports only strings, so other values are serialised as JSON."""
    name, salt = setting("vault_salt"), os.urandom(16)
    if name in clear:  # already encrypted: overwriting the salt would make the values undecryptable
        raise ProblemError(f"The values have the key {name}, so they are encrypted already. Omit -e, or get them with -d")
    fernet = _fernet(passphrase, salt)
    tokens = {key: fernet.encrypt(values.as_text(value).encode()).decode() for key, value in clear.items()}
    return {**tokens, name: base64.b64encode(salt).decode()}


def decrypted(stored: Mapping[str, object], passphrase: str, path: str) -> dict[str, str]:
    """Decrypt the values of a secret. `path` is used only in error messages."""
    from cryptography.fernet import InvalidToken

    name = setting("vault_salt")
    if name not in stored:
        raise ProblemError(f"{redacted(path)} is not encrypted. Omit the passphrase")
    try:
        fernet = _fernet(passphrase, base64.b64decode(values.as_text(stored[name])))
        return {key: fernet.decrypt(values.as_text(token).encode()).decode() for key, token in stored.items() if key != name}
    except (InvalidToken, ValueError):
        raise ProblemError(
            f"{redacted(path)} cannot be decrypted: the passphrase is wrong, or a value was stored without it"
        ) from None


def in_clear(stored: Mapping[str, object], passphrase: str | None, path: str) -> Mapping[str, object]:
    """Return the plaintext values of a secret, decrypting them if necessary."""
    if not is_encrypted(stored):
        return stored
    if not passphrase:
        raise ProblemError(f"{redacted(path)} is encrypted. Give its passphrase with --ask-passphrase or --passphrase-file")
    return decrypted(stored, passphrase, path)


def encrypted_like(
    stored: Mapping[str, object], new: Mapping[str, object], passphrase: str | None, path: str
) -> dict[str, object]:
    """Return the new values, encrypted if the stored secret is encrypted. An unchanged value keeps its ciphertext."""
    if passphrase and not is_encrypted(stored):
        raise ProblemError(f"{redacted(path)} is not encrypted. Omit the passphrase, or encrypt the whole secret with `put`")
    if not new or not is_encrypted(stored):
        return dict(new)
    if not passphrase:
        raise ProblemError(f"{redacted(path)} is encrypted. Give its passphrase with --ask-passphrase or --passphrase-file")
    old, texts = decrypted(stored, passphrase, path), {key: values.as_text(value) for key, value in new.items()}
    fernet = _fernet(passphrase, base64.b64decode(values.as_text(stored[setting("vault_salt")])))
    return {
        key: stored[key] if old.get(key) == text else fernet.encrypt(text.encode()).decode() for key, text in texts.items()
    }


def is_ciphertext(value: object) -> bool:
    """Return whether a value has the form of a Fernet token."""
    return bool(re.fullmatch(r"gAAAAA[\w-]{90,}=*", str(value)))


def unencrypted_keys(secret: Mapping[str, object]) -> list[str]:
    """Return the keys that have plaintext values although the secret has an encryption salt."""
    name = setting("vault_salt")
    if not re.fullmatch("[A-Za-z0-9+/]{22}==", str(secret.get(name))):
        return []
    return [key for key, value in secret.items() if key != name and not is_ciphertext(value)]


def check_not_mixed(new: Mapping[str, object]) -> None:
    """Refuse a secret that has both an encryption salt and plaintext values, because no client could decrypt it."""
    if keys := unencrypted_keys(new):
        raise ProblemError(
            f"The secret is encrypted, but the value of {shortened(keys[0])!r} is not, so it could not be decrypted. "
            "Nothing was stored. Use: fedcloud secret patch PATH KEY=VALUE --ask-passphrase"
        )
