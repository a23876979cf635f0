"""Finds, opens and follows the files of an audit log, while logrotate may move and compress them."""

from __future__ import annotations

import gzip
import hashlib
import json
import re
import zlib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from io import BufferedIOBase
from pathlib import Path
from typing import Any

from .file_types import is_file

Json = Mapping[str, Any]

DAMAGE = (EOFError, gzip.BadGzipFile, zlib.error)  # raised by a damaged gzip file. Earlier data is still readable
_MAX_TRACKED_FILES = 50
_MAX_DEPTH = 50
_STRING_OR_BRACKET = re.compile(rb'"(?:[^"\\]|\\.)*"?|[\[\]{}]')


def since(current: Path, start: float) -> list[Path]:
    """Return the audit file and its rotated files, oldest first, without those that end before `start` (epoch seconds)."""
    rotated = {path for path in current.parent.glob(f"{current.name}-*") if is_file(path)}
    # Ignore a .gz file while its uncompressed original exists, because logrotate is still writing it.
    complete = [path for path in rotated if path.suffix != ".gz" or path.with_suffix("") not in rotated]
    dated = []
    for path in (*complete, current):
        with suppress(FileNotFoundError):  # logrotate has just moved it, or the node was never active
            dated.append((path.stat().st_mtime, path))
    return [path for modified, path in sorted(dated) if modified >= start]


def opened(path: Path) -> BufferedIOBase:
    """Open an audit file, decompressing it if needed. Opening and reading can raise the exceptions in `DAMAGE`."""
    if path.suffix != ".gz":
        with suppress(FileNotFoundError):
            return path.open("rb")
        path = Path(f"{path}.gz")  # it was compressed just now
    if not path.stat().st_size:  # gzip.open would accept an empty file without an error
        raise EOFError
    return gzip.open(path)


def parse(line: bytes) -> dict[str, Any]:
    """Return the entry in a line. The server accepts bodies that are nested too deeply for Python, and those are cut off.

    Raises:
        ValueError: the line is not JSON.
    """
    try:
        entry: dict[str, Any] = json.loads(line)
    except RecursionError:
        entry = json.loads(b"null".join(_shallow_parts(line)))
    return entry


def is_forwarded(entry: Json) -> bool:
    """Return whether a standby that serves reads has passed the request on to the active node, whose log has the outcome.

    OpenBao marks such an entry from 2.8 on. In 2.7, it can look exactly like that of a failed request.
    """
    return bool(entry.get("forwarding"))


def _shallow_parts(line: bytes) -> Iterator[bytes]:
    """Yield the parts of a line before, between and after the lists and objects at `_MAX_DEPTH`."""
    depth = start = 0
    for token in _STRING_OR_BRACKET.finditer(line):
        if token[0] in b"[{":
            depth += 1
            if depth == _MAX_DEPTH:
                yield line[start : token.start()]
        elif token[0] in b"]}":
            if depth == _MAX_DEPTH:
                start = token.end()
            depth -= 1
    if depth < _MAX_DEPTH:  # otherwise the line is truncated
        yield line[start:]


def new_entries(
    current: Path, offsets: dict[str, int], start: float, damaged: list[str], line_filter: re.Pattern[bytes]
) -> Iterator[Json]:
    """Yield the response entries that were not yielded before.

    Args:
        current: the audit file. Rotated files are beside it.
        offsets: how far each file was read; updated in place. A file is identified by its first line, not by its name.
        start: epoch seconds. Files that were not written since then are left out.
        damaged: gets the paths of files whose gzip is truncated or damaged. They are read up to the damage.
        line_filter: only lines that match this pattern are parsed.
    """
    old_offsets, new_offsets = dict(offsets), dict[str, int]()
    rotated = [file for file in since(current, start) if file != current]
    for path in (*rotated, current):
        try:
            yield from _entries(path, old_offsets, new_offsets, line_filter)
        except FileNotFoundError:  # logrotate has just moved it
            continue
        except DAMAGE:
            damaged.append(str(path))
    offsets.clear()
    offsets.update(list((old_offsets | new_offsets).items())[-_MAX_TRACKED_FILES:])


def _entries(
    path: Path, old_offsets: Mapping[str, int], new_offsets: dict[str, int], line_filter: re.Pattern[bytes]
) -> Iterator[Json]:
    """Yield one file's response entries, starting at its old offset, and record its new offset."""
    with opened(path) as file:
        first = file.readline()
        if not first.endswith(b"\n"):
            return
        key = hashlib.sha256(first).hexdigest()
        new_offsets[key] = file.seek(old_offsets.get(key, 0))
        for line in file:
            if not line.endswith(b"\n"):  # the server is still writing it
                break
            new_offsets[key] += len(line)
            if b'"type":"response"' in line and line_filter.search(line):
                entry = _parse_entry(line)
                if entry and not is_forwarded(entry):
                    yield entry


def _parse_entry(line: bytes) -> Json:
    """Return an entry; empty if a crash has truncated it, or a damaged gzip has changed its fields."""
    with suppress(ValueError, KeyError, TypeError):
        entry = parse(line)
        if entry["time"] and entry["request"]["operation"]:
            return entry
    return {}
