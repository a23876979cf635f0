"""Metrics in the text format of Prometheus, for the textfile collector of its node exporter."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from . import files

# The format allows only these escapes. Any other, such as JSON's \t, makes the collector reject the whole file.
_ESCAPES = str.maketrans({"\\": r"\\", '"': r"\"", "\n": r"\n"})


def line(name: str, value: float, /, **labels: str) -> str:
    """Format one metric sample, without a line break. Label values are escaped, so they can contain any text."""
    label_text = ",".join(
        f'{key}="{text.encode(errors="replace").decode().translate(_ESCAPES)}"' for key, text in labels.items()
    )
    return f"{name}{{{label_text}}} {value}" if label_text else f"{name} {value}"


def write(path: Path, lines: Iterable[str]) -> None:
    """Atomically write a world-readable metrics file, without fsync. Duplicate lines are dropped.

    Raises:
        OSError: it cannot be written.
    """
    files.write(path, "".join(f"{sample}\n" for sample in dict.fromkeys(lines)), 0o644, durable=False)
