"""The values that `put` and `patch` get: from their arguments, files, standard input and prompts."""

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
from ..base.messages import ProblemError, UsageError, warn
from ..base.settings import setting
from .prompts import MAX_LINE, ask_hidden

MAX_FILE = 16 << 20  # bytes; far more than the service accepts, but it stops an endless file such as /dev/zero
LEADING_AT = (
    "To store a value that begins with @, give it on standard input: printf %s '@…' | fedcloud secret put PATH KEY=-"
)
APOSTROPHE = r"""'(?:"'"|\\')'"""  # inside single quotes, in the two forms that shells read
SINGLE_QUOTED = rf"[^']*(?:{APOSTROPHE}[^']*)*"
ENV_OUTPUT = re.compile(rf"(?:(?:\w+='{SINGLE_QUOTED}'|#[^\r\n]*|)\n)+")  # what `get -f env` prints, and comments
# Blank lines and comments, or KEY=VALUE. Except for APOSTROPHE, dotenv libraries and Docker Compose read them the same way.
ENV_ENTRY = re.compile(
    rf"""[ \t]*(?:(?:export[ \t]+)?(?P<key>[\w.-]+)[ \t]*=
          (?:[ \t]*(?:'(?P<single>{SINGLE_QUOTED})'|"(?P<double>(?:\\.|[^"\\])*)")[ \t]*(?:\#[^\n]*)?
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
        raise UsageError("--ask takes only a key. You type the value at the prompt")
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
            more, salt = _file_of_values(argument[1:], number), setting("vault_salt")
            if salt in secret and more.get(salt, secret[salt]) != secret[salt] and secret.keys() - more.keys():
                raise ProblemError("Two encrypted secrets cannot be merged. Get them with -d, and store them with -e")
            secret |= more
        elif not equals:
            raise ProblemError(
                f"Argument {number} after the path is not KEY=VALUE or @FILE. Put a value with spaces in quotes"
            )
        elif value == "-" or value.startswith("@"):
            secret[key] = _file_as_value(key, value, binary=binary)
        else:
            secret[key] = value
    secret |= {
        key: ask_hidden(f"Value of {key}", twice=True, advice=f"Read the value from a file: {key}=@FILE") for key in asked
    }
    if not secret:
        raise ProblemError("The input has no values, and the service cannot store an empty secret")
    # The server would store U+FFFD for each half of a surrogate pair, which is also how Python reads wrong bytes.
    if not all(map(_is_unicode, secret)):
        raise ProblemError("A key is not valid UTF-8. Rename it")
    if wrong := [key for key, value in secret.items() if not _is_unicode(value)]:
        raise ProblemError(f"The value of {wrong[0]!r} is not valid UTF-8. Store it from a file, with -b")
    return secret


def has_empty_input(arguments: Sequence[str], secret: values.Values, *, binary: bool) -> bool:
    """Return whether a pipe gave nothing, as after a failed command, or only a line break, as after `echo "$UNSET"`."""
    sources = dict(argument.split("=", 1) for argument in arguments if "=" in argument and not argument.startswith("@"))
    empty = [(base64.b64encode(data) if binary else data).decode() for data in (b"", b"\n", b"\r\n")]
    return any(secret[key] in empty and re.fullmatch(PIPE, source) for key, source in sources.items())


def _is_unicode(value: object) -> bool:
    if isinstance(value, (dict, list)):
        return all(map(_is_unicode, [*value, *value.values()] if isinstance(value, dict) else value))
    return not (isinstance(value, str) and re.search("[\ud800-\udfff]", value))


def _content(name: str) -> bytes:
    """Return the content of a file, or of standard input if the name is empty. Raises OSError."""
    if name:
        with Path(name).open("rb") as file:
            data = _read_all(file)
    else:
        data = _read_all(sys.stdin.buffer) if sys.stdin else b""
    if len(data) > MAX_FILE:
        raise OSError(0, "It is too large. A secret is limited to 1 MiB")
    return data


def _read_all(file: IO[bytes]) -> bytes:
    """Read to the end of a file, or until it exceeds MAX_FILE."""
    data = b""
    while len(data) <= MAX_FILE:
        chunk: bytes | None = file.read(MAX_FILE + 1)
        if chunk is None:  # a non-blocking pipe whose writer has not finished
            select.select([file], [], [])
            continue
        data += chunk
        if not chunk or (file.isatty() and (os.name != "posix" or os.get_blocking(file.fileno()))):  # one Ctrl-D is enough
            break
    if file.isatty() and max(map(len, data.split(b"\n"))) == MAX_LINE:
        raise ProblemError("The terminal has cut a long line. Nothing was stored. Use a file: KEY=@FILE")
    return data


def _file_as_value(key: str, value: str, *, binary: bool) -> str:
    try:
        data = _content(value[1:])
    except OSError as error:  # do not print the file name: it may be a password that begins with @
        raise ProblemError(f"The file for the key {key!r} cannot be read: {error.strerror}. {LEADING_AT}") from None
    if value == "@" and not data:
        raise ProblemError(f"The key {key!r} has no file name after its @. {LEADING_AT}")
    try:
        return base64.b64encode(data).decode() if binary else data.decode()
    except UnicodeError:
        raise ProblemError(f"The file for the key {key!r} is not valid UTF-8. Add -b, both here and to `get`") from None


def _file_of_values(name: str, number: int) -> dict[str, Any]:
    is_env = bool(re.search(r"\.env(\.[^/]*)?$", name, re.IGNORECASE))
    try:
        data = _content(name)
    except OSError as error:
        is_name = is_env or name.endswith((".json", ".yaml", ".yml"))  # otherwise it can be a password
        shown = name if is_name else f"The file in argument {number} after the path"
        raise ProblemError(f"{shown} cannot be read: {error.strerror}") from None
    source = name or "Standard input"
    try:
        text = data.decode(json.detect_encoding(data))  # also with a byte order mark
    except UnicodeError:
        raise ProblemError(f"{source} is not valid UTF-8 or UTF-16. To store a whole file, write KEY=@FILE -b") from None
    # YAML would misread some values of `get -f env`, and a carriage return between its quotes belongs to the value.
    if ENV_OUTPUT.fullmatch(text):
        is_env = True
    else:
        text = re.sub("\r\n?", "\n", text)
    if not text.strip():
        raise ProblemError(f"{source} is empty. Nothing was stored")
    # JSON comes before YAML, which reads some of its numbers and escapes in another way.
    readers: list[Callable[[str], dict[str, Any]]] = [_from_json, _from_yaml, _from_env]
    if name.endswith(".json") or is_env:
        readers = [_from_json] if name.endswith(".json") else [_from_env, _from_json, _from_yaml]
    problems = {}
    for reader in readers:
        try:
            return reader(text)
        except FormatError as error:
            problems[reader] = error
    looks_like_env = is_env or re.match(r"(\s*#.*\n)*\s*(export +)?[\w.-]+ *=", text)
    likely = problems.get(_from_env if looks_like_env else _from_yaml) or problems[_from_json]
    raise ProblemError(f"{source}: {likely}. Nothing was stored")


def _mapping(pairs: Iterable[tuple[str, Any]]) -> dict[str, Any]:
    secret: dict[str, Any] = {}
    for key, value in pairs:
        if key in secret:
            warn(f"The key {key!r} appears twice. Its last value is stored")
        secret[key] = value
    return secret


def _keys_with_values(content: object) -> dict[str, Any]:
    if isinstance(content, list) and all(isinstance(pair, list) and len(pair) == len(("key", "value")) for pair in content):
        content = _mapping((values.as_text(key), value) for key, value in content)  # EGI's client takes pairs too
    if not isinstance(content, dict):
        raise FormatError("it has no key-value pairs. To store a whole file as one value, write KEY=@FILE")
    return content


def _from_json(text: str) -> dict[str, Any]:
    try:
        return _keys_with_values(values.from_json(text, _mapping))
    except json.JSONDecodeError as error:
        raise FormatError(f"line {error.lineno}, column {error.colno} is not valid JSON") from None


def _from_yaml(text: str) -> dict[str, Any]:
    from . import yaml_values

    try:
        secret = _keys_with_values(yaml_values.load(text))
    except yaml_values.YamlError as error:
        raise FormatError(str(error)) from None
    if any("=" in key for key in secret):
        warn(
            "A key contains `=`, because the input was read as YAML. For lines of KEY=VALUE, use a file that ends with .env"
        )
    return secret


def _from_env(text: str) -> dict[str, Any]:
    pairs, position = [], 0
    while position < len(text):
        if not (entry := ENV_ENTRY.match(text, position)):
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
    return _mapping(pairs)


def _unquoted(key: str, rest: str) -> str:
    """Return the rest of a line in a .env file without its comment. Only some dotenv libraries take backticks as quotes."""
    value = re.split("[ \t]#", rest)[0].strip(" \t")
    if re.match(r"[ \t]*`[^`]*[ \t]#[^`]*`", rest):
        raise ProblemError(f"The value of {key!r} would be cut at its #, as backticks are not quotes. Use single quotes")
    if re.fullmatch("`.*`", value):
        warn(f"The value of {key!r} is stored with its backticks, because they are not quotes. Use single quotes")
    return value
