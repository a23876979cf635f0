"""Reads the user's files and standard input, and the files of --env-file."""

from __future__ import annotations

import os
import select
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import IO, TypeVar

from ..base.messages import ProblemError, UsageError, redacted
from ..base.private_files import expand_home
from ..base.service import MAX_REQUEST
from ..base.text import MAX_LINE, decode
from .env_files import Entry, FormatError, parse, with_linux_line_ends

MAX_FILE_SIZE = 16 << 20  # bytes; far more than the service accepts, but it stops an endless file such as /dev/zero
MAX_TEXT_LENGTH = 2 * MAX_REQUEST  # of YAML and .env, which are slow to parse. It leaves room for quotes and comments.
FILE_TOO_LARGE = "It is too large. A secret is limited to 1 MiB"

Content = TypeVar("Content")


def read_file_or_stdin(name: str, limit: int = MAX_FILE_SIZE, too_large: str = FILE_TOO_LARGE) -> bytearray:
    """Return the content of a file, or of standard input if the name is empty.

    Raises OSError, with the message `too_large` if there are more than `limit` bytes.
    """
    if name:
        with Path(expand_home(name)).open("rb") as file:
            if os.fstat(file.fileno()).st_size > limit:
                raise OSError(0, too_large)
            data = _read_all(file, limit)
    else:
        data = _read_all(sys.stdin.buffer, limit) if sys.stdin else bytearray()
    if len(data) > limit:
        raise OSError(0, too_large)
    return data


def _read_all(file: IO[bytes], limit: int) -> bytearray:
    """Read to the end of a file, or until it exceeds `limit` bytes."""
    data = bytearray()
    while len(data) <= limit:
        chunk: bytes | None = file.read(MAX_FILE_SIZE + 1)
        if chunk is None:  # a non-blocking pipe whose writer has not finished
            select.select([file], [], [])
            continue
        data += chunk
        # On a terminal, stop after the first read, so that the user has to press Ctrl-D only once.
        if not chunk or (file.isatty() and (os.name != "posix" or os.get_blocking(file.fileno()))):
            break
    if file.isatty() and max(map(len, data.split(b"\n"))) == MAX_LINE:
        raise ProblemError("The terminal has cut a long line. Nothing was stored. Use a file: KEY=@FILE")
    return data


def read_env_files(names: Sequence[str]) -> list[tuple[str, list[Entry]]]:
    """Return the name and the entries of each file of --env-file. One can be empty if another has entries."""
    files = [(redacted(name), _read_env_file(name)) for name in names]
    if (empty := [name for name, entries in files if entries is None]) and not any(entries for _, entries in files):
        raise ProblemError(f"{empty[0]}: it is empty. Nothing was started")
    return [(name, entries or []) for name, entries in files]


def _read_env_file(name: str) -> list[Entry] | None:
    if not name:
        raise UsageError("The name after --env-file is empty")
    try:
        data = read_file_or_stdin(name, MAX_TEXT_LENGTH, "It is too large. A .env file is limited to 2 MiB")
    except OSError as error:
        raise ProblemError(f"{redacted(name)} cannot be read: {error.strerror}") from None
    if not decode(data, "replace").strip():
        return None
    return parse_file(redacted(name), data, lambda text: parse(with_linux_line_ends(text)), "started")


def parse_file(source: str, data: bytearray, parser: Callable[[str], Content], action: str) -> Content:
    """Decode a file and parse it. An error says that nothing was `action`."""
    try:
        if not (text := decode(data)).strip():
            raise FormatError("it is empty")
        if "\0" in text:  # as in UTF-16 without a byte order mark
            raise UnicodeError
        return parser(text)
    except UnicodeError:
        problem = "it is not valid UTF-8. Save it as UTF-8. To store a whole file as one value, use `put PATH KEY=@FILE -b`"
    except FormatError as error:
        problem = str(error)
    raise ProblemError(f"{source}: {problem}. Nothing was {action}")
