"""Formats results as a table, a list, JSON or YAML.

Another member of a VO may have written the text, so control characters are escaped for a terminal. JSON and YAML always
escape them.
"""

from __future__ import annotations

import base64
import re
import unicodedata
from collections.abc import Iterable
from typing import IO

from ..base import values
from ..base.messages import ProblemError, shortened
from ..base.values import Values

# Control characters except the tab, Unicode's line breaks, the marks that change the direction of text, and surrogates.
# Other invisible characters, such as a no-break space, stay: a script that runs through `ssh -t` needs the exact values.
CONTROLS = "[\x00-\x08\x0a-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ud800-\udfff]"


def harmless(text: str) -> str:
    """Replace the characters that can control a terminal with backslash escapes."""
    return text if text.isprintable() else re.sub(CONTROLS, lambda match: ascii(match[0])[1:-1], text)


def write_values(file: IO[bytes], rows: Values, output_format: str) -> None:
    """Write keys and values in the format of --output-format."""
    if output_format == "yaml":
        from . import yaml_values

        text = yaml_values.dump(rows)
    else:
        text = values.indented(rows) if output_format == "json" else table(rows, for_terminal=file.isatty())
    file.write(text.encode())


def as_bytes(value: object, name: str, *, binary: bool) -> bytes:
    """Return a value as the content of a file. `binary` decodes what was stored with -b. `name` is for the error."""
    text = values.as_text(value)
    try:
        return base64.b64decode("".join(text.split()), validate=True) if binary else text.encode()
    except ValueError:
        raise ProblemError(f"{name} is not base64, so it was not stored with -b. Omit -b") from None


def write_lines(file: IO[bytes], lines: Iterable[str]) -> None:
    """Write a list, with one entry on each line."""
    file.write("".join(f"{line}\n" for line in (map(harmless, lines) if file.isatty() else lines)).encode())


def table(rows: Values, headers: tuple[str, str] = ("key", "value"), *, for_terminal: bool = False) -> str:
    """Format a table like EGI's client does, but without the tabulate library, which alters number-like strings."""
    cells = [[_lines(key), _lines("" if value is None else str(value))] for key, value in rows.items()]
    if for_terminal:  # a key stays on one line, because a second line would look like another key
        cells = [[[harmless(shortened(key))], [*map(harmless, texts)]] for key, (_, texts) in zip(rows, cells)]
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
