"""The output formats, and files that only their user can read."""

from __future__ import annotations

import os
import re
import tempfile
import unicodedata
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from . import values
from .messages import UsageError

Values = Mapping[str, object]


def formatter(options: Mapping[str, str]) -> Callable[[Values], str]:
    """Return the function that writes values in the format of --output-format."""
    name = options.get("--output-format", "text").lower()
    if name == "yaml":
        from . import yaml_values

        return yaml_values.dump
    if name not in ("json", "text"):
        raise UsageError("--output-format must be text, YAML or JSON")
    return values.indented if name == "json" else table


def table(rows: Values, headers: tuple[str, str] = ("key", "value")) -> str:
    """Return a table in the layout of EGI's client. Its library, tabulate, rewrites text that looks like a number."""
    cells = [[_lines(key), _lines("" if value is None else str(value))] for key, value in rows.items()]
    columns = [[line for row in cells for line in row[side]] for side in (0, 1)]
    widths = [max([len(header) + 2, *map(_width, column)]) for header, column in zip(headers, columns)]
    numbers = [any(column) and all(re.fullmatch(r"(-?[0-9]+(\.[0-9]+)?)?", line) for line in column) for column in columns]

    def line(left: str, right: str) -> str:
        spaces = [" " * (width - _width(text)) for width, text in zip(widths, (left, right))]
        left = spaces[0] + left if numbers[0] else left + spaces[0]
        return f"{left}  {spaces[1] * numbers[1]}{right}\n" if right else f"{left.rstrip(' ')}\n"

    text = line(*headers) + line("-" * widths[0], "-" * widths[1])
    for keys, texts in cells:
        height = max(len(keys), len(texts))
        text += "".join(map(line, keys + [""] * (height - len(keys)), texts + [""] * (height - len(texts))))
    return text


def _lines(text: str) -> list[str]:
    return re.split("\r\n|\r|\n", text.rstrip("\r\n"))


def _width(text: str) -> int:
    """Return the number of columns that a terminal needs."""
    if text.isascii():
        return len(text)
    return sum(0 if unicodedata.combining(each) else 1 + (unicodedata.east_asian_width(each) in "WF") for each in text)


@contextmanager
def private_file(name: str) -> Iterator[IO[bytes]]:
    """Open a new file of mode 0600. It replaces the file `name` when all is written; after an error, that is unchanged."""
    target = Path(name).resolve()
    descriptor, new = tempfile.mkstemp(prefix=".fedcloud-", dir=target.parent)
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
            file.flush()
            os.fsync(descriptor)
        Path(new).replace(target)
    finally:
        Path(new).unlink(missing_ok=True)
