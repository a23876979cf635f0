"""Metrics in the text format of Prometheus, for the textfile collector of its node exporter."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from . import files

# The format has only these. With another one, such as JSON's \t, the collector refuses the whole file.
_ESCAPES = str.maketrans({"\\": r"\\", '"': r"\"", "\n": r"\n"})


def line(name: str, value: float, /, **labels: str) -> str:
    """Return one sample, without a line break. A label can have any text."""
    listed = ",".join(
        f'{key}="{text.encode(errors="replace").decode().translate(_ESCAPES)}"' for key, text in labels.items()
    )
    return f"{name}{{{listed}}} {value}" if listed else f"{name} {value}"


def write(path: Path, lines: Iterable[str]) -> None:
    """Replace a file that every user may read, without waiting for the disk. Equal lines are written once.

    Raises:
        OSError: it cannot be written.
    """
    files.write(path, "".join(f"{each}\n" for each in dict.fromkeys(lines)), 0o644, durable=False)
