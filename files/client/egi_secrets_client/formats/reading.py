"""Reads the values for `put` and `patch` from arguments, files, standard input and prompts."""

from __future__ import annotations

import base64
import json
import os
import re
import select
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import IO, Any

from ..base import values
from ..base.messages import ProblemError, UsageError, inform, is_at_terminal, warn
from ..base.private_files import expand_home
from ..base.service import MAX_REQUEST
from ..base.settings import setting
from .prompts import MAX_LINE, ask_hidden

MAX_FILE_SIZE = 16 << 20  # bytes; far more than the service accepts, but it stops an endless file such as /dev/zero
FILE_TOO_LARGE = "It is too large. A secret is limited to 1 MiB"
LEADING_AT_HINT = (
    "To store a value that begins with @, give it on standard input: printf %s '@…' | fedcloud secret put PATH KEY=-"
)
APOSTROPHE = r"""'(?:"'"|\\')'"""  # the two shell idioms for an apostrophe inside a single-quoted string
SINGLE_QUOTED_PATTERN = rf"[^']*(?:{APOSTROPHE}[^']*)*"
# Matches the output of `get -f env`, with optional comment lines.
ENV_OUTPUT_RE = re.compile(rf"(?:(?:\w+='{SINGLE_QUOTED_PATTERN}'|#[^\r\n]*|)\n)+")
# Matches one entry of a .env file: KEY=VALUE, a comment, or a blank line. Apart from APOSTROPHE, this is the syntax on which
# dotenv libraries and Docker Compose agree.
ENV_ENTRY_RE = re.compile(
    rf"""[ \t]*(?:(?:export[ \t]+)?(?P<key>[\w.-]+)[ \t]*=
          (?:[ \t]*(?:'(?P<single>{SINGLE_QUOTED_PATTERN})'|"(?P<double>(?:\\.|[^"\\])*)")[ \t]*(?:\#[^\n]*)?
          |(?![ \t]*['"])(?P<plain>[^\n]*))
        |\#[^\n]*|)(?:\n|\Z)""",
    re.VERBOSE | re.DOTALL,
)
PIPE = "-|@/dev/stdin|@/(dev|proc/self)/fd/[0-9]+"
ENV_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "\\": "\\", "$": "$"}


class FormatError(Exception):
    """A file is not in the format that was tried. The message gives the position, but none of the content."""


def read(arguments: Sequence[str], asked: Sequence[str] = (), *, binary: bool) -> dict[str, Any]:
    """Return the values from the arguments, and prompt for the keys in `asked`. For a repeated key, the last value wins."""
    if any("=" in key for key in asked):
        raise UsageError("--ask takes only a key, without =VALUE. It then prompts for the value")
    if not arguments and not asked:
        raise ProblemError("No values were given. After the path, write KEY=VALUE, @FILE or --ask KEY")
    if (
        sum(
            argument in ("-", "@") or (argument[:1] != "@" and argument.partition("=")[2] in ("-", "@"))
            for argument in arguments
        )
        > 1
    ):
        raise ProblemError("Standard input can be read only once. Write - once, and use files for the other values")
    secret: dict[str, Any] = {}
    for number, argument in enumerate(arguments, 1):
        key, equals, value = argument.partition("=")
        if argument == "-" or argument.startswith("@"):
            more, salt = _parse_values_file(argument[1:], number), setting("vault_salt")
            if salt in secret and more.get(salt, secret[salt]) != secret[salt] and secret.keys() - more.keys():
                raise ProblemError("Two encrypted secrets cannot be merged. Get them with -d, and store them with -e")
            secret |= more
        elif not equals:
            raise ProblemError(
                f"Argument {number} after the path is not KEY=VALUE or @FILE. Put a value with spaces in quotes"
            )
        elif value == "-" or value.startswith("@"):
            secret[key] = _read_file_as_value(key, value, binary=binary)
        else:
            secret[key] = value
    secret |= {
        key: ask_hidden(f"Value of {key}", twice=True, advice=f"Read the value from a file: {key}=@FILE") for key in asked
    }
    if not secret:
        raise ProblemError("The input has no values, and the service cannot store an empty secret")
    # Reject lone surrogates, which the server would replace with U+FFFD. Python also uses them to represent bytes that are
    # not valid UTF-8.
    if not all(map(is_unicode, secret)):
        raise ProblemError("A key is not valid UTF-8. Rename it")
    if wrong := [key for key, value in secret.items() if not is_unicode(value)]:
        raise ProblemError(f"The value of {wrong[0]!r} is not valid UTF-8. Store it from a file, with -b")
    return secret


def has_empty_input(arguments: Sequence[str], secret: values.Values, *, binary: bool) -> bool:
    """Return whether a piped value is empty or only a line break, as after a failed command or `echo "$UNSET"`."""
    sources = dict(argument.split("=", 1) for argument in arguments if "=" in argument and not argument.startswith("@"))
    empty = [(base64.b64encode(data) if binary else data).decode() for data in (b"", b"\n", b"\r\n")]
    return any(secret[key] in empty and re.fullmatch(PIPE, source) for key, source in sources.items())


def is_unicode(value: object) -> bool:
    """Return whether all strings in a value can be encoded as UTF-8."""
    return not any(
        isinstance(item, str) and re.search("[\ud800-\udfff]", item) for item in values.scalars(value, with_keys=True)
    )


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


def _read_file_as_value(key: str, value: str, *, binary: bool) -> str:
    try:
        data = read_file_or_stdin(value[1:])
    except OSError as error:  # do not print the file name: it may be a password that begins with @
        raise ProblemError(f"The file for the key {key!r} cannot be read: {error.strerror}. {LEADING_AT_HINT}") from None
    if value == "@" and not data:
        raise ProblemError(f"The key {key!r} has no file name after its @. {LEADING_AT_HINT}")
    if not binary and is_at_terminal() and re.fullmatch(rb"[^\r\n]+\r?\n", data):
        inform(
            f"Hint: The value of {key!r} includes its final line break. To avoid that, use --ask, or `printf %s` for `echo`"
        )
    try:
        return base64.b64encode(data).decode() if binary else data.decode()
    except UnicodeError:
        raise ProblemError(f"The file for the key {key!r} is not valid UTF-8. Add -b, both here and to `get`") from None


def _parse_values_file(name: str, number: int) -> dict[str, Any]:
    is_env = bool(re.search(r"\.env(\.[^/]*)?$", name, re.IGNORECASE))
    try:
        data = read_file_or_stdin(name)
    except OSError as error:
        # Print the argument only if it looks like a file name, because it could be a password.
        is_name = is_env or name.endswith((".json", ".yaml", ".yml"))
        shown = name if is_name else f"The file in argument {number} after the path"
        raise ProblemError(f"{shown} cannot be read: {error.strerror}") from None
    source = name or "Standard input"
    try:
        text = data.decode(json.detect_encoding(data))  # this also handles a byte order mark
    except UnicodeError:
        raise ProblemError(f"{source} is not valid UTF-8 or UTF-16. To store a whole file, write KEY=@FILE -b") from None
    # Parse the output of `get -f env` as a .env file, because YAML would misread some values. Do not normalise its line
    # endings: a quoted carriage return is part of the value.
    if ENV_OUTPUT_RE.fullmatch(text):
        is_env = True
    else:
        text = re.sub("\r\n?", "\n", text)
    if not text.strip():
        raise ProblemError(f"{source} is empty. Nothing was stored")
    # Try JSON first, because the YAML parser interprets some JSON numbers and escapes differently.
    readers: list[Callable[[str], dict[str, Any]]] = [_parse_json, _parse_yaml, _parse_env]
    if name.endswith(".json") or is_env:
        readers = [_parse_json] if name.endswith(".json") else [_parse_env, _parse_json, _parse_yaml]
    problems = {}
    for reader in readers:
        try:
            return reader(text)
        except FormatError as error:
            problems[reader] = error
    looks_like_env = is_env or re.match(r"(\s*#.*\n)*\s*(export +)?[\w.-]+ *=", text)
    likely = problems.get(_parse_env if looks_like_env else _parse_yaml) or problems[_parse_json]
    raise ProblemError(f"{source}: {likely}. Nothing was stored")


def _dict_from_pairs(pairs: Iterable[tuple[str, Any]]) -> dict[str, Any]:
    secret: dict[str, Any] = {}
    for key, value in pairs:
        if key in secret:
            warn(f"The key {key!r} appears twice. Its last value is stored")
        secret[key] = value
    return secret


def _require_mapping(content: object) -> dict[str, Any]:
    if isinstance(content, list) and all(isinstance(pair, list) and len(pair) == len(("key", "value")) for pair in content):
        # Like EGI's client, accept a list of [key, value] pairs.
        content = _dict_from_pairs((values.as_text(key), value) for key, value in content)
    if not isinstance(content, dict):
        raise FormatError("it has no key-value pairs. To store a whole file as one value, write KEY=@FILE")
    return content


def _parse_json(text: str) -> dict[str, Any]:
    try:
        return _require_mapping(values.from_json(text, _dict_from_pairs))
    except json.JSONDecodeError as error:
        raise FormatError(f"line {error.lineno}, column {error.colno} is not valid JSON") from None


def _parse_yaml(text: str) -> dict[str, Any]:
    from . import yaml_values

    # Parsing takes several seconds for each MB. The factor leaves room for quotes and escapes.
    if sum(len(line) for line in map(str.strip, text.split("\n")) if not line.startswith("#")) > 2 * MAX_REQUEST:
        raise ProblemError("The input is too large. A secret is limited to 1 MiB. Nothing was stored")
    try:
        secret = _require_mapping(yaml_values.load(text))
    except yaml_values.YamlError as error:
        raise FormatError(str(error)) from None
    if any("=" in key for key in secret):
        warn(
            "A key contains `=`, because the input was read as YAML. For lines of KEY=VALUE, use a file that ends with .env"
        )
    return secret


def _parse_env(text: str) -> dict[str, Any]:
    pairs, position = [], 0
    while position < len(text):
        if not (entry := ENV_ENTRY_RE.match(text, position)):
            line = text.count("\n", 0, position) + 1
            raise FormatError(f"line {line} is not KEY=VALUE, or its quotes do not enclose the whole value")
        position = entry.end()
        if entry["double"] is not None:
            pairs.append(
                (entry["key"], re.sub(r"\\(.)", lambda match: ENV_ESCAPES.get(match[1], match[0]), entry["double"]))
            )
        elif entry["single"] is not None:
            pairs.append((entry["key"], re.sub(APOSTROPHE, "'", entry["single"])))
        elif entry["key"]:
            pairs.append((entry["key"], _unquoted(entry["key"], entry["plain"])))
    if not pairs:
        raise FormatError("it has only comments")
    return _dict_from_pairs(pairs)


def _unquoted(key: str, rest: str) -> str:
    """Return an unquoted .env value without its trailing comment.

    Unlike some dotenv libraries, this does not treat backticks as quotes, so a value in backticks causes a warning or an
    error.
    """
    value = re.split("[ \t]#", rest)[0].strip(" \t")
    if re.match(r"[ \t]*`[^`]*[ \t]#[^`]*`", rest):
        raise ProblemError(f"The value of {key!r} would be cut at its #, as backticks are not quotes. Use single quotes")
    if re.fullmatch("`.*`", value):
        warn(f"The value of {key!r} is stored with its backticks, because they are not quotes. Use single quotes")
    return value
