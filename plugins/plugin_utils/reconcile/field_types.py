"""The types of the server's fields: which spellings each type accepts, and when two values are equal.

Source: sdk/framework/field_data.go of OpenBao.
"""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from ipaddress import ip_interface
from typing import Any

from ...module_utils import values


@dataclass(frozen=True)
class FieldType:
    """The type of a field.

    Attributes:
        parse: returns a value in a form that the server accepts. It raises ValueError with a message that follows the
            field's name.
        key: converts a result of `parse`, so that equal values give equal keys.
    """

    parse: Callable[[Any], Any]
    key: Callable[[Any], object] = lambda value: value


def is_empty(value: object) -> bool:
    """Return whether a value is None, "", 0, false or an empty collection."""
    return value is None or (isinstance(value, str | int | float | list | Mapping) and not value)


def choice(*allowed: str, aliases: Mapping[str, str] | None = None) -> FieldType:
    """Return the type of a text that has one of a few values. `aliases` maps further spellings to them."""

    def parse(value: object) -> str:
        text = (aliases or {}).get(_text(value), _text(value))
        if text not in allowed:
            raise ValueError(f"is {text!r}. Write one of: {', '.join(allowed)}.")
        return text

    return FieldType(parse)


def inferred(declared: object, live: object) -> FieldType:
    """Return the type of a field that no table lists. The server's value shows it, unless that is a text."""
    for value in (live, declared):
        if isinstance(value, bool):
            return BOOLEAN
        if isinstance(value, int | float):
            return _NUMBER_OR_DURATION
        if isinstance(value, Mapping) or (isinstance(value, list) and any(isinstance(each, Mapping) for each in value)):
            return STRUCTURE
        if isinstance(value, list):
            return LIST
    return DOCUMENT if "\n" in str(declared) else TEXT


def _text(value: object) -> str:
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise ValueError(f"is {value!r}. Write a text, in quotes.")
    return str(value)


def _list(value: object) -> list[str]:
    if not isinstance(value, list):
        value = _text(value).split(",") if value != "" else []
    return [_text(each).strip() for each in value if each is not None]


def _count(value: object) -> int:
    if (count := values.integer(value)) < 0:
        raise ValueError(f"is {count}. Write 0 or more.")
    return count


def _duration(value: object) -> int | str:
    if isinstance(value, int | float) and not isinstance(value, bool) and value >= 0:
        return int(value)
    try:
        return values.duration_text(value)
    except ValueError:
        raise ValueError(f"is {value!r}. Write a duration such as 90s, 1h or 30d.") from None


def _signed_duration(value: object) -> int | str:
    text = str(value).strip()
    return -int(values.duration(text[1:])) if text.startswith("-") else _duration(value)


def _whole_seconds(value: int | str) -> int:
    return value if isinstance(value, int) else int(values.duration(value))


def _number_or_duration(value: object) -> float:
    try:
        return values.number(value)
    except ValueError:
        return float(_whole_seconds(_signed_duration(value)))


def _addresses(value: object) -> list[str]:
    """Add the prefix length, which secret_id_bound_cidrs requires and token_bound_cidrs drops."""
    listed = [each for each in _list(value) if each]
    for each in listed:
        if not values.is_ip_address(each, or_network=True):
            raise ValueError(f"contains {each!r}. Write an IP address, or a CIDR block such as 192.0.2.0/24.")
    return [str(ip_interface(each)) for each in listed]


def _pairs(value: object) -> dict[str, str]:
    if isinstance(value, Mapping):
        return {str(key): _pair_value(each) for key, each in value.items()}
    pairs = [_text(each).partition("=") for each in (value if isinstance(value, list) else [value])]
    if not all(key and sign for key, sign, _ in pairs):
        raise ValueError(f"is {value!r}. Write a mapping, such as {{name: value}}.")
    return {key: each for key, _, each in pairs}


def _pair_value(value: object) -> str:
    return json.dumps(value) if isinstance(value, bool) else "" if value is None else _text(value)


def _claims(value: object) -> dict[str, Any]:
    if not isinstance(value, Mapping):
        raise ValueError(f"is {value!r}. Write a mapping of claims, such as {{project_id: '22'}}.")
    return {str(claim): _structure(each) for claim, each in value.items()}


def _claims_key(claims: Mapping[str, Any]) -> object:
    """Keep the type of each value, because the server matches neither true with "true" nor 22 with "22"."""
    return {
        claim: set(map(json.dumps, each)) if isinstance(each, list) else json.dumps(each) for claim, each in claims.items()
    }


def _structure(value: object) -> Any:  # noqa: ANN401
    try:
        json.dumps(value)
    except TypeError:  # such as a date
        raise ValueError(f"contains {value!r}. Put texts in quotes.") from None
    return value


def _without_empty(value: object) -> object:
    """Drop empty entries, which the server adds to some structures."""
    if isinstance(value, Mapping):
        return {key: _without_empty(each) for key, each in value.items() if not is_empty(each)}
    return list(map(_without_empty, value)) if isinstance(value, list) else value


BOOLEAN = FieldType(values.boolean)
COUNT = FieldType(_count)
NUMBER = FieldType(lambda value: int(number) if (number := values.number(value)).is_integer() else number)
TEXT = FieldType(_text)
LOWER_CASE = FieldType(lambda value: _text(value).lower())
DOCUMENT = FieldType(_text, str.strip)  # the server drops the last line end of a policy or a certificate
API_PATH = FieldType(_text, lambda path: path.strip("/"))
VERSION = FieldType(_text, lambda version: version.removeprefix("v"))
DURATION = FieldType(_duration, _whole_seconds)
LEEWAY = FieldType(_signed_duration, _whole_seconds)  # -1 turns it off
INTERVAL = FieldType(_duration, lambda value: _whole_seconds(value) or 1)
MOUNT_DURATION = FieldType(lambda value: 0 if value in ("system", "") else _duration(value), _whole_seconds)
LIST = FieldType(_list, lambda listed: set(listed) - {""})  # the order has no meaning in any field
ADDRESSES = FieldType(_addresses, set)
PAIRS = FieldType(_pairs)
CLAIMS = FieldType(_claims, _claims_key)
STRUCTURE = FieldType(_structure, _without_empty)
_NUMBER_OR_DURATION = FieldType(lambda value: value, _number_or_duration)
