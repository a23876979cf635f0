"""Decides whether `put` or `patch` would destroy more than it names, keep an old value, or show one in the audit log."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress

from ..base.messages import ProblemError, quoted_names, redacted, warn
from ..base.settings import setting
from ..base.values import Values, as_text, from_json
from . import encryption
from .limits import keys_with_long_numbers

# What remains of a value if the command that should supply it has failed. The last two are line breaks stored with -b.
BLANK = (None, "", "\n", "\r\n", "Cg==", "DQo=")
COMMON_VALUE = "(?is).{0,2}|true|false|yes|off"  # other keys have it by chance


def _pairs(old: Values, new: Values, prefix: str = "") -> Iterator[tuple[str, object, object]]:
    """Yield the name, the old value and the new value of each old key. A dropped key has `...`, and a nested one a dot."""
    for key, value in old.items():
        if isinstance(value, dict) and isinstance(new.get(key), dict):
            yield from _pairs(value, new[key], f"{prefix}{redacted(key)}.")
        else:
            yield prefix + redacted(key), value, new.get(key, ...)


def _in_clear(old: Values, new: Values, passphrase: str | None) -> Values:
    """Return the old values without the salt. They are decrypted if the passphrase fits, so that they can be compared."""
    clear = {key: value for key, value in old.items() if key != setting("vault_salt")}
    if passphrase and any(value in BLANK or isinstance(value, dict) for value in new.values()):
        with suppress(ProblemError):
            clear = dict(encryption.decrypted(old, passphrase, ""))
        for key in clear.keys() & new.keys():
            if not isinstance(new[key], str) and encryption.is_encrypted(old):  # encryption has made it JSON text
                with suppress(ValueError, TypeError):
                    clear[key] = from_json(clear[key])
    return clear


def dropped_keys(old: Values, new: Values, passphrase: str | None) -> list[str]:
    """Return the keys that are lost if the plain values `new` replace `old`."""
    return [name for name, _, value in _pairs(_in_clear(old, new, passphrase), new) if value is ...]


def check_losses(old: Values, new: Values, passphrase: str | None, named: Collection[str], *, may_drop: bool) -> None:
    """Refuse to replace `old` with the plain values `new` if that drops keys, blanks values, or removes the encryption.

    `named` has the keys of the KEY=VALUE arguments. Unlike those of a document, they must not be blank even if they are new.
    """
    pairs = list(_pairs(_in_clear(old, new, passphrase), new))
    pairs += [(redacted(key), ..., value) for key, value in new.items() if key in named and key not in old]
    if encryption.is_encrypted(old) and not passphrase and not encryption.is_encrypted(new):
        loss, advice = "replace an encrypted secret with plain text", "Add --ask-passphrase or --passphrase-file"
    elif not may_drop and (dropped := dropped_keys(old, new, passphrase)):
        loss, advice = f"drop {quoted_names(dropped)}", "Give these keys too, or use `patch` for single keys of the secret"
    elif blanked := [name for name, before, value in pairs if value in BLANK and before not in BLANK]:
        loss, advice = f"leave {quoted_names(blanked)} empty", "Check the variable, file or command that gives the value"
    else:
        return
    raise ProblemError(f"Nothing was changed, because this would {loss}. {advice}. If it is intended, add --force")


def warn_of_old_values(old: Values, new: Values) -> None:
    """Name the keys that still contain a replaced value, as a URL contains a password. Both secrets are in plain text."""
    texts = [(name, as_text(value)) for name, value, _ in _pairs(new, new)]
    for name, before, after in _pairs(old, new):
        if not isinstance(before, str) or re.fullmatch(COMMON_VALUE, before) or after in (..., before):
            continue
        longer = after if isinstance(after, str) and before in after else ""  # such as app2, which replaces app
        if keys := [key for key, text in texts if key != name and before in text.replace(longer, "")]:
            warn(
                f"The old value of {name!r} is still in {quoted_names(keys)}. Change that too, or let `run --env-file` "
                "build it from a reference"
            )


def check_numbers(changes: Iterable[tuple[Values | None, Values | None]]) -> None:
    """Refuse a new number that may be a PIN. Each change has the old and the new values of a secret."""
    if keys := sorted({key for old, new in changes for key in keys_with_long_numbers(new, old)}):
        raise ProblemError(
            f"Nothing was changed, because the audit log of the service would show the number in {quoted_names(keys)}. "
            "Put it in quotes. If it is not secret, add --allow-numbers"
        )
