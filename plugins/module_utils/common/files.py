"""Reads and atomically writes state files, so that a kill or a power cut never leaves a partial file."""

from __future__ import annotations

import json
import os
import re
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import shapes


class DamagedError(ValueError):
    """A file exists, but its content is invalid. The error message never quotes the content."""


def read_json(path: Path, error: Callable[[Path], Exception] | None = None, /, **fields: type[object]) -> dict[str, Any]:
    """Return the object in a file; empty only if the file is missing.

    Args:
        path: the file.
        error: makes the caller's own error, which replaces DamagedError.
        fields: the fields that it must have, and their types: see `shapes.parse`.

    Raises:
        DamagedError: the file has no JSON object with these fields, or the object is empty.
        OSError: it cannot be read.
    """
    try:
        content = json.loads(path.read_text(encoding="utf-8"))
        for key, shape in fields.items():
            shapes.parse(shape, content[key])
    except FileNotFoundError:
        return {}
    except (ValueError, RecursionError, KeyError, TypeError):
        content = None
    if not (content and isinstance(content, dict)):
        raise error(path) if error else DamagedError(f"{path} is damaged")
    return content


def read_or_empty(path: Path) -> dict[str, Any]:
    """Return the JSON object in a file; empty if it is missing or damaged. Use only for state that can be regenerated.

    Raises:
        OSError: it cannot be read.
    """
    try:
        return read_json(path)
    except DamagedError:
        return {}


def write(path: Path, text: str, mode: int = 0o600, *, durable: bool = True) -> None:
    """Replace a file atomically. Several processes or threads may do so at the same time.

    Args:
        path: the file.
        text: its content.
        mode: its permissions. The umask has no effect.
        durable: whether to fsync. Without that, a power cut can leave the file outdated or empty.

    Raises:
        OSError: it cannot be written.
    """
    if durable:  # leftovers are likely only from writers that were killed during the slow fsync
        _remove_leftovers(path)
    new = path.with_name(f".{path.name}.{threading.get_native_id()}.new")
    descriptor = os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
    try:
        with os.fdopen(descriptor, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fchmod(descriptor, mode)
            if durable:
                os.fsync(descriptor)
        new.replace(path)
    except BaseException:
        with suppress(OSError):
            new.unlink()
        raise
    if durable:
        sync(path.parent)


def sync(path: Path) -> None:
    """Flush a file, or the entries of a directory, to the disk."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _remove_leftovers(path: Path) -> None:
    """Remove the temporary files of writers that were killed."""
    for leftover in path.parent.glob(".*.new"):
        if writer := re.fullmatch(rf"\.{re.escape(path.name)}\.(\d{{1,9}})\.new", leftover.name):
            with suppress(OSError):
                try:
                    os.kill(int(writer[1]), 0)  # only tests whether it exists
                except ProcessLookupError:
                    leftover.unlink()
