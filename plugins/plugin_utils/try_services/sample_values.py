"""The secret that the test of a release stores. It is the same in every run, and opens nothing."""

import random
import string
from collections.abc import Iterable

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

_SEED = 1
_CHARACTERS = f"{string.printable}üßİ密🔑\u2028"
_LENGTHS = (1, 16, 65, 257, 4_097, 70_000)  # the larger ones are just above usual limits
# The server also reads these keys, which its API description omits.
_SPECIAL_KEYS = ("PATH", "after", "data", "lease", "limit", "ttl")
# What a conversion, an escape or an expansion would change.
_TEXTS = (
    *("", " padded ", "MixedCase", "007", "42", "1.10", "1e3", "0x1F", "true", "no", "null", "2030-01-01", "10m"),
    *("a,b", '["a"]', '{"a": 1}', "<a href='x'>&amp;</a>", "$X ${HOME} $$ {{x}} %s %41+", "\\n\\u00fc", "a\r\nb\n", "a\0b"),
    "e\u0301 \u00e9",  # two forms of one letter in Unicode
)
_OTHERS: tuple[object, ...] = (None, False, True, 0, -1, 2**63 + 1, 0.5, [], {})
_KEYS = ("camelCase", "UPPER_CASE", "a-b", "a.b", "a/b", "a b", " padded ", "ключ", "007", "<$X>", "k" * 300)


def secret(field_names: Iterable[str]) -> dict[str, object]:
    """Return a secret with texts, numbers and keys of many forms, and with a key for each of the server's field names."""
    generator = random.Random(_SEED)  # noqa: S311 - a failure must be repeatable
    values = {
        **{key: f"the value of {key}" for key in (*_SPECIAL_KEYS, *_KEYS)},
        **{f"text_{number}": text for number, text in enumerate(_TEXTS)},
        **{f"other_{number}": value for number, value in enumerate(_OTHERS)},
        **{f"length_{length}": "".join(generator.choices(_CHARACTERS, k=length)) for length in _LENGTHS},
        "integer": generator.getrandbits(62),
        "fraction": generator.random(),
        "pem": _private_key(generator),
    }
    nested = {key: value for key, value in values.items() if not key.startswith("length_")}
    fields = {name: f"the value of {name}" for name in field_names}
    return {**fields, **values, "object": {**nested, "path": "inner"}, "array": list(nested.values())}


def _private_key(generator: random.Random) -> str:
    key = ec.derive_private_key(generator.getrandbits(380), ec.SECP384R1())
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    ).decode()
