"""Converts secret values to and from JSON, preserving numbers exactly as they were written."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

Values = Mapping[str, Any]  # the keys and values of a secret


class Number(bytes):
    """The original text of a JSON number, since a float would turn 1.10 into 1.1. `as_json` writes it without quotes."""

    def __repr__(self) -> str:
        return self.decode()

    __str__ = __repr__


def number(digits: str) -> Number:
    """Parse a JSON number."""
    return Number(digits.encode())


def from_json(text: str | bytes, mapping: Callable[[list[tuple[str, Any]]], dict[str, Any]] = dict) -> Any:  # noqa: ANN401
    """Parse JSON, with numbers as `Number`. `mapping` is the object_pairs_hook. Raises ValueError."""
    return json.loads(text, parse_int=number, parse_float=number, parse_constant=number, object_pairs_hook=mapping)


def as_json(value: object) -> str:
    """Return a value as JSON on one line."""
    if isinstance(value, list):
        return f"[{', '.join(map(as_json, value))}]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)}: {as_json(item)}" for key, item in value.items()) + "}"
    return value.decode() if isinstance(value, bytes) else json.dumps(value)


def as_compact_json(value: object) -> bytes:
    """Return a value as the shortest JSON in UTF-8, so that whatever another tool has stored also fits into our request."""
    if isinstance(value, list):
        return b"[%b]" % b",".join(map(as_compact_json, value))
    if isinstance(value, dict):
        return b"{%b}" % b",".join(as_compact_json(key) + b":" + as_compact_json(item) for key, item in value.items())
    return value if isinstance(value, bytes) else json.dumps(value, ensure_ascii=False).encode(errors="backslashreplace")


def scalars(value: object, *, with_keys: bool = False) -> Iterator[object]:
    """Yield each string, number, boolean and null in a value, at any depth."""
    if isinstance(value, dict):
        value = [*value, *value.values()] if with_keys else [*value.values()]
    if isinstance(value, list):
        for item in value:
            yield from scalars(item, with_keys=with_keys)
    else:
        yield value


def why_not_storable(value: object) -> str:
    """Return why the server would refuse or alter a value, or an empty string."""
    for item in scalars(value, with_keys=True):
        # The server replaces lone surrogates with U+FFFD. Python also uses them for bytes that are not valid UTF-8.
        if isinstance(item, str) and re.search("[\ud800-\udfff]", item):
            return "is not valid UTF-8"
        if isinstance(item, Number) and not math.isfinite(float(item)):
            return "has NaN, Infinity or a number beyond 1.8e308, which the service stores only in quotes"
    return ""


def as_text(value: object) -> str:
    """Return text as it is, and any other value as JSON."""
    return value if isinstance(value, str) else as_json(value)


def indented(value: object, margin: str = "\n") -> str:
    """Format a value like `json.dumps(value, indent=4)`, with support for `Number`."""
    inner = margin + "    "
    if isinstance(value, dict) and value:
        return (
            "{"
            + ",".join(f"{inner}{json.dumps(key)}: {indented(item, inner)}" for key, item in value.items())
            + margin
            + "}"
        )
    if isinstance(value, list) and value:
        return "[" + ",".join(inner + indented(item, inner) for item in value) + margin + "]"
    return as_json(value)
