"""Compares declared values with those that the server returns, by the types in fields.py."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ...module_utils import values
from .field_types import CLAIMS, inferred, is_empty
from .fields import OLDER_NAMES, Field, Table


def seconds(text: str) -> float | None:
    """Return a duration such as 90s, 1h30m or 2d in seconds, or None for any other text."""
    try:
        return values.duration(text)
    except ValueError:
        return None


def same(declared: object, live: object, field: Field | None = None) -> bool:
    """Return whether a value of the server equals the declared one. The server omits some fields that have their default."""
    if field and live in (None, ""):
        live = field.default
    if declared == live and (not field or field.type is not CLAIMS):  # in Python, true equals 1
        return True
    if not field and is_empty(declared) and is_empty(live):
        return True
    kind = field.type if field else inferred(declared, live)
    try:
        return live is not None and kind.key(kind.parse(declared)) == kind.key(kind.parse(live))
    except ValueError:
        return False


def differences(declared: Mapping[str, Any], live: Mapping[str, Any], table: Table, *, exact: bool) -> dict[str, Any]:
    """Return the fields to write so that `live` becomes as declared.

    Args:
        declared: the declared fields, normalised.
        live: all fields that the server returns.
        table: the known fields.
        exact: also reset the known fields that are not declared.

    Returns:
        Fields with their new values. Empty if nothing differs.
    """
    # The server returns an older name only if the object was written with it. It sets both names when either is written.
    live = {**live, **{older: live[name] for older, name in OLDER_NAMES.items() if older in table and name in live}}
    kept = {*OLDER_NAMES, *(OLDER_NAMES.get(name) for name in declared)}
    known = (name for name in live if exact and name in table and name not in kept)
    defaults = {name: table[name].default for name in known if table[name].default is not None}
    return {
        name: value
        for name, value in {**defaults, **declared}.items()
        if _is_stored(name, table) and not same(value, live.get(name), table.get(name))
    }


def left_set(declared: Mapping[str, Any], live: Mapping[str, Any], table: Table, *, exact: bool) -> list[str]:
    """Return the undeclared fields that are set on the server, and that `differences` does not reset."""

    def is_left(name: str) -> bool:
        field = table.get(name)
        if not field or field.default is None:
            return _is_stored(name, table) and not is_empty(live[name])
        return not ((exact and name not in OLDER_NAMES) or same(field.default, live[name], field))

    twins = {older if name in live else "" for older, name in OLDER_NAMES.items()}
    twins |= {OLDER_NAMES.get(name, name) for name in declared}
    return sorted(filter(is_left, live.keys() - declared.keys() - twins))


def in_declared_form(declared: object, live: object, field: Field | None = None) -> object:
    """Return the server's value with the spelling and order of the declared one, so that a diff shows only real changes."""
    if field and live is not None:
        with suppress(ValueError):
            live = field.type.parse(live)
    if isinstance(declared, Mapping) and isinstance(live, Mapping):
        return {name: in_declared_form(declared.get(name), each) for name, each in live.items()}
    if isinstance(declared, list) and isinstance(live, list):
        position = {repr(each): number for number, each in enumerate(declared)}
        return sorted(live, key=lambda each: position.get(repr(each), len(position)))
    return live


def _is_stored(name: str, table: Table) -> bool:
    return name not in table or table[name].stored
