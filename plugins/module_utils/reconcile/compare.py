"""Compares declared values with those that the server returns, which can have another form."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from .. import values

_SINGLE_HOST_PREFIX_RE = re.compile(r"/(32|128)$")

# Default values of the server that are not empty (OpenBao 2.7, Vault 1.14 and 2.0).
_DEFAULTS = {
    "bind_secret_id": True,
    "bound_claims_type": "string",
    "callback_mode": ("client", ""),
    "group_by": "ip",
    "interval": 1,
    "local_secret_ids": False,
    "namespace_in_state": True,
    "poll_interval": 5,
    "role_type": "oidc",
    "listing_visibility": "hidden",
    "token_type": ("default", "service", "default-service"),
}


def seconds(text: str) -> float | None:
    """Return a duration such as 90s, 1h30m or 2d in seconds, or None for any other text."""
    try:
        return values.duration(text)
    except ValueError:
        return None


def same(declared: object, live: object) -> bool:
    """Return whether a value of the server equals the declared one.

    The order of lists has no meaning in the fields that are compared here. None, "", 0, false and [] are equal.
    """
    if is_empty(declared) and is_empty(live):
        return True
    if isinstance(declared, Mapping):
        return (
            isinstance(live, Mapping)
            and all(same(value, live.get(key)) for key, value in declared.items())
            and all(is_empty(live[key]) for key in live.keys() - declared.keys())
        )
    if _is_list(declared) or _is_list(live):
        return _as_set(declared) == _as_set(live)
    return _same_scalar(declared, live)


def differences(declared: Mapping[str, Any], live: Mapping[str, Any], *, exact: bool) -> dict[str, Any]:
    """Return the fields to write so that `live` becomes as declared.

    Args:
        declared: the declared fields.
        live: all fields that the server returns.
        exact: also reset fields that are not declared and differ from their defaults.

    Returns:
        Fields with their new values. Empty if nothing differs.
    """
    found = {key: value for key, value in declared.items() if not same(value, live.get(key))}
    if exact:
        found |= {key: reset_value(value) for key, value in live.items() if key not in declared and _is_set(key, value)}
    return found


def normalise_live_value(declared: object, live: object) -> object:
    """Normalise the live value to the declared format, so that the diff shows only real changes."""
    if same(declared, live):
        return declared
    if isinstance(declared, Mapping) and isinstance(live, Mapping):
        keys = [key for key in {**declared, **live} if key in live or is_empty(declared[key])]
        return {key: normalise_live_value(declared[key], live.get(key)) if key in declared else live[key] for key in keys}
    if isinstance(declared, list) and isinstance(live, list):
        old, new = _as_set(live), _as_set(declared)
        return [each for each in declared if _as_set([each]) <= old] + [each for each in live if not _as_set([each]) <= new]
    return live


def declared_or_set(live: Mapping[str, Any], declared: Mapping[str, Any]) -> dict[str, Any]:
    """Return the live fields that are declared, and those that differ from their defaults."""
    return {key: value for key, value in live.items() if key in declared or _is_set(key, value)}


def is_empty(value: object) -> bool:
    """Return whether a value is None, "", 0, false or an empty collection."""
    return value in (None, "", 0, False) or (isinstance(value, Sequence | Mapping) and not value)


def _is_default(key: str, value: object) -> bool:
    default = _DEFAULTS.get(key, ...)
    return value in default if isinstance(default, tuple) else value == default


def _is_set(key: str, value: object) -> bool:
    """Return whether a field differs from its default. False counts as set if the default is True."""
    switched_off = value is False and _DEFAULTS.get(key) is True
    return switched_off or not (is_empty(value) or _is_default(key, value))


def reset_value(value: object) -> object:
    """Return the value that resets a field: the opposite of a boolean, otherwise an empty value of the same type."""
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return 0
    return type(value)() if isinstance(value, str | list | dict) else None


def _is_list(value: object) -> bool:
    return isinstance(value, Sequence) and not isinstance(value, str)


def _as_set(value: object) -> set[str]:
    if isinstance(value, str):
        value = [part.strip() for part in value.split(",")] if "," in value else [value]
    if not isinstance(value, Sequence):
        value = [] if is_empty(value) else [value]
    return {_SINGLE_HOST_PREFIX_RE.sub("", str(each)) for each in value if not is_empty(each)}


def _same_scalar(declared: object, live: object) -> bool:
    if isinstance(declared, bool) or isinstance(live, bool):
        try:
            return values.boolean(declared) == values.boolean(live)
        except ValueError:
            return False
    if isinstance(declared, str) and isinstance(live, str):
        several_lines = "\n" in declared  # the server drops the last line end of a policy or a certificate
        return declared.strip() == live.strip() if several_lines else declared == live
    left, right = _number(declared), _number(live)
    return left is not None and left == right


def _number(value: object) -> float | None:
    if isinstance(value, int | float):
        return float(value)
    if not isinstance(value, str):
        return None
    try:
        return float(value)
    except ValueError:
        return seconds(value)
