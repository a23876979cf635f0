"""The server's limits for the content of a secret: its size, its number of strings, and what the audit log can hide."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from itertools import zip_longest

from ..base.logins import Login
from ..base.messages import ProblemError, redacted
from ..base.paths import SecretPath
from ..base.service import MAX_STRINGS, RefusedError
from ..base.values import Number, Values, as_compact_json, scalars

MAX_STORED_SIZE = (1 << 20) - 85  # bytes: a Raft entry, minus what the server adds to the API path and the values
ESCAPED_CHARS = "<>&\u2028\u2029"  # the server stores these as six-byte JSON escapes
PIN_DIGITS = 4  # a number with at least this many digits may be a secret
SECRET_KEY = re.compile("(?<![a-z])(secret|pin|pincode|pass|password|passwd|passphrase|passcode)(e?s)?(?![a-z])")
# The last words of the keys whose numbers are no secrets.
ORDINARY_KEY = re.compile(
    r"(?<!pass)ports?$|(^|_)("
    r"p?[ug]id|[ug]id_number|(user|group)(_id)?"
    r"|size|bytes|length|limit"
    r"|time|timestamp|timeout|lifetime|interval|ttl|age|seconds|ms|at|iat|exp|(expires|expiry)(_in|_on|_date)?"
    r")s?$"
)


def stored_size(path: str, secret: Values) -> int:
    """Return the bytes of a path and its values in the server's encoding."""
    data = as_compact_json(secret)
    escapes = sum(data.count(char) * (6 - len(char)) for char in map(str.encode, ESCAPED_CHARS))
    return len(path.encode(errors="replace")) + len(data) + escapes


def _count_strings(secret: Values) -> int:
    return sum(isinstance(item, str) for item in scalars(secret, with_keys=True))


def has_too_many_strings(secret: Values) -> bool:
    """Return whether OpenBao refuses these values by default. HashiCorp Vault accepts more."""
    return _count_strings(secret) > MAX_STRINGS


def check_strings(login: Login, secrets: Mapping[SecretPath, Values]) -> None:
    """Refuse secrets if one has too many strings. Only the server knows its limit, and applies it to any request."""
    path = max(secrets, key=lambda path: _count_strings(secrets[path]))
    if has_too_many_strings(secrets[path]):
        try:
            login.service.request(
                "POST", "auth/token/lookup-self", login.token, {"": [""] * (_count_strings(secrets[path]) - 1)}
            )
        except RefusedError as error:
            if error.status == HTTPStatus.BAD_REQUEST:
                raise ProblemError(f"{redacted(path)!r}: {error}. Nothing was written") from None


def keys_with_long_numbers(new: object, old: object, key: str = "") -> Iterator[str]:
    """Yield the key of each number that may be a secret, and is not at the same place in `old`.

    The audit log of the server hashes only strings.
    """
    if isinstance(new, dict):
        for name, value in new.items():
            yield from keys_with_long_numbers(value, old.get(name) if isinstance(old, dict) else None, name)
    elif isinstance(new, list):
        for item, stored in zip_longest(new, old if isinstance(old, list) else ()):
            yield from keys_with_long_numbers(item, stored, key)
    elif isinstance(new, Number) and new != old and _may_be_secret(key, str(new)):
        yield key


def _may_be_secret(key: str, number: str) -> bool:
    words = re.sub("[^A-Za-z0-9]|(?<=[a-z])(?=[A-Z])", "_", key).lower()  # max-age and maxAge become max_age
    is_ordinary = ("." in number or ORDINARY_KEY.search(words)) and not SECRET_KEY.search(words)
    return sum(map(str.isdigit, number)) >= PIN_DIGITS and not is_ordinary
