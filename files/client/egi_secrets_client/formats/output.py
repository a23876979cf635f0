"""Formats a secret as a table, JSON or YAML."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable

from ..base import values
from ..base.values import Values


def formatter(name: str) -> Callable[[Values], str]:
    """Return the function that writes values in the format of --output-format."""
    if name == "yaml":
        from . import yaml_values

        return yaml_values.dump
    return values.indented if name == "json" else table


def table(rows: Values, headers: tuple[str, str] = ("key", "value")) -> str:
    """Format a table like EGI's client does, but without the tabulate library, which alters number-like strings."""
    cells = [[_lines(key), _lines("" if value is None else str(value))] for key, value in rows.items()]
    columns = [[line for row in cells for line in row[side]] for side in (0, 1)]
    widths = [max([len(header) + 2, *map(_display_width, column)]) for header, column in zip(headers, columns)]
    numbers = [any(column) and all(re.fullmatch(r"(-?[0-9]+(\.[0-9]+)?)?", line) for line in column) for column in columns]

    def line(left: str, right: str) -> str:
        spaces = [" " * (width - _display_width(text)) for width, text in zip(widths, (left, right))]
        left = spaces[0] + left if numbers[0] else left + spaces[0]
        return f"{left}  {spaces[1] * numbers[1]}{right}\n" if right else f"{left.rstrip(' ')}\n"

    text = line(*headers) + line("-" * widths[0], "-" * widths[1])
    for keys, texts in cells:
        height = max(len(keys), len(texts))
        text += "".join(map(line, keys + [""] * (height - len(keys)), texts + [""] * (height - len(texts))))
    return text


def _lines(text: str) -> list[str]:
    return re.split("\r\n|\r|\n", text.rstrip("\r\n"))


def _display_width(text: str) -> int:
    """Return the width of a string in terminal columns."""
    if text.isascii():
        return len(text)
    return sum(0 if unicodedata.combining(char) else 1 + (unicodedata.east_asian_width(char) in "WF") for char in text)
