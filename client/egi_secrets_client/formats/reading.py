"""Reads the values for `put` and `patch` from arguments, files, standard input and prompts."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..base import values
from ..base.messages import ProblemError, UsageError, inform, is_at_terminal, quoted_names
from ..base.service import MAX_REQUEST
from ..base.settings import setting
from . import env_files, expansion
from .env_files import FormatError
from .expansion import Document
from .input_files import MAX_TEXT_LENGTH, parse_file, read_file_or_stdin
from .prompts import ask_hidden

PASSWORD_LENGTH = 32  # letters and digits, which is 190 bits
LEADING_AT_HINT = (
    "To store a value that begins with @, give it on standard input: printf %s '@…' | fedcloud secret put PATH KEY=-"
)
# Matches a first entry with an `=` before any sign of JSON or YAML.
ENV_START_RE = re.compile(r"""[^'"{\[:=]+=""")
# An INI file has sections. In a .properties file, a backslash is an escape, and quotes and # are part of the value.
SECTION = r"\[[^\[\]]+\]"
OWN_PROPERTIES_SYNTAX = r"""(?m)^[^#=\n]*(\\|=[ \t]*['"]|=.*(\\|[ \t]#))"""
PIPE = "-|@|@/dev/stdin|@/(dev|proc/self)/fd/[0-9]+"
RESPONSE_FIELDS = {"request_id", "lease_duration", "data"}  # what `bao` and the HTTP API put around the values


def read(
    arguments: Sequence[str], asked: Sequence[str] = (), generated: Sequence[str] = (), *, binary: bool, force: bool = False
) -> dict[str, Any]:
    """Return the values from the arguments, and prompt for the keys in `asked`. For a repeated key, the last value wins.

    The keys in `generated` get random passwords. With `force`, a .env file can have references.
    """
    if any(not key or "=" in key for key in asked):
        raise UsageError("--ask takes only a key, without =VALUE. It then prompts for the value")
    if any(not key or "=" in key or key in asked for key in generated):
        raise UsageError("--generate takes only a key, without =VALUE. The key must not also follow --ask")
    if not (later := [*asked, *generated]) and not arguments:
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
    origins: dict[str, Document] = {}  # the file that has the last value of a key
    for number, argument in enumerate(arguments, 1):
        key, equals, value = argument.partition("=")
        if argument == "-" or argument.startswith("@"):
            other_keys = {*secret, *later, *(each.partition("=")[0] for each in arguments)}
            document = _parse_values_file(argument[1:], number, other_keys, force=force)
            more, salt = document.values, setting("vault_salt")
            if salt in secret and more.get(salt, secret[salt]) != secret[salt] and secret.keys() - more.keys():
                raise ProblemError("Two encrypted secrets cannot be merged. Get them with -d, and store them with -e")
            secret |= more
            origins |= dict.fromkeys(more, document)
            continue
        origins.pop(key, None)
        if not key or not equals:
            raise ProblemError(
                f"Argument {number} after the path is not KEY=VALUE or @FILE. Put a value with spaces in quotes"
            )
        if value == "-" or value.startswith("@"):
            secret[key] = _read_file_as_value(key, value, binary=binary)
        elif env_files.is_encoded_value(key, value, arguments[number - 2].partition("=")[2] if number > 1 else ""):
            raise ProblemError(
                f"Argument {number} after the path looks like an encoded value, or the end of one, and not like KEY=VALUE. "
                'Write KEY="VALUE" with the quotes. If the argument is right, give it in a JSON file'
            )
        else:
            secret[key] = value
    _check_not_outdated(origins, secret | dict.fromkeys(later), later)
    secret |= {key: _new_password() for key in generated}
    secret |= {
        key: ask_hidden(f"Value of {key}", twice=True, advice=f"Read the value from a file: {key}=@FILE") for key in asked
    }
    _check_storable(secret)
    return secret


def _new_password() -> str:
    import secrets
    import string

    return "".join(secrets.choice(string.ascii_letters + string.digits) for _ in range(PASSWORD_LENGTH))


def _check_not_outdated(origins: Mapping[str, Document], secret: values.Values, later: Collection[str]) -> None:
    """Refuse a value that a .env file has built from a key which is then replaced. The keys in `later` get new values."""
    for key, document in origins.items():
        changed = sorted({name for name, text in document.built_from.get(key, ()) if secret[name] != text})
        if changed and key not in later:
            raise ProblemError(
                f"Nothing was stored, because {quoted_names([key])} would keep the file's value of {quoted_names(changed)}, "
                "which a later line or another argument replaces. Give each key once, or move the line that uses it to a "
                "file for `run --env-file`, which builds the value each time"
            )


def _check_storable(secret: values.Values) -> None:
    if not secret:
        raise ProblemError("The input has no values, and the service cannot store an empty secret")
    for key, value in secret.items():
        if values.why_not_storable(key):
            raise ProblemError("A key is not valid UTF-8. Rename it")
        if reason := values.why_not_storable(value):
            raise ProblemError(f"The value of {key!r} {reason}. To store a file as it is, write KEY=@FILE -b")


def _read_file_as_value(key: str, value: str, *, binary: bool) -> str:
    try:
        data = read_file_or_stdin(value[1:])
    except OSError as error:  # do not print the file name: it may be a password that begins with @
        raise ProblemError(f"The file for the key {key!r} cannot be read: {error.strerror}. {LEADING_AT_HINT}") from None
    if re.fullmatch(rb"(\r?\n)?", data) and re.fullmatch(PIPE, value):  # as after a failed command, or `echo "$UNSET"`
        raise ProblemError(f"The input for the key {key!r} is empty, or only a line break. Nothing was stored")
    if not binary and is_at_terminal() and re.fullmatch(rb"[^\r\n]+\r?\n", data):
        inform(
            f"Hint: The value of {key!r} includes its final line break. To avoid that, use --ask, or `printf %s` for `echo`"
        )
    try:
        return base64.b64encode(data).decode() if binary else data.decode()
    except UnicodeError:
        raise ProblemError(f"The file for the key {key!r} is not valid UTF-8. Add -b, both here and to `get`") from None


def _parse_values_file(name: str, number: int, other_keys: Collection[str], *, force: bool) -> Document:
    try:
        data = read_file_or_stdin(name)
    except OSError as error:
        # Print the argument only if it looks like a file name, because it could be a password.
        is_name = re.search(r"\.(json|ya?ml|env(\.[^/]*)?)$", name, re.IGNORECASE)
        shown = name if is_name else f"The file in argument {number} after the path"
        raise ProblemError(f"{shown} cannot be read: {error.strerror}") from None
    suffix = Path(name).suffix.lower()
    return parse_file(name or "Standard input", data, lambda text: _parse(text, suffix, other_keys, force=force), "stored")


def _parse(text: str, suffix: str, other_keys: Collection[str], *, force: bool) -> Document:
    """Parse JSON, YAML or .env. Unless the file's suffix names the format, the first entry decides."""
    if re.match(r"\s*[\[{]", text) and _least_json_size(text) > MAX_REQUEST:
        raise FormatError("it is too large. A secret is limited to 1 MiB")
    try:  # JSON is also YAML, but the YAML parser interprets some of its numbers and escapes differently
        return Document(_require_mapping(values.from_json(text, _dict_from_pairs)))
    except json.JSONDecodeError as error:
        if suffix == ".json":
            raise FormatError(f"line {error.lineno}, column {error.colno} is not valid JSON") from None
    if len(text) > MAX_TEXT_LENGTH:
        raise FormatError("it is too large. A secret is limited to 1 MiB, and its YAML or .env file to 2 MiB")
    text = env_files.with_linux_line_ends(text)
    first = next((line for line in map(str.strip, text.split("\n")) if line and not line.startswith(("#", ";"))), "")
    if re.fullmatch(SECTION, first) or (suffix == ".properties" and re.search(OWN_PROPERTIES_SYNTAX, text)):
        raise FormatError("it is not JSON, YAML or .env. To store the whole file as one value, write KEY=@FILE")
    if ENV_START_RE.match(first) and suffix not in (".yaml", ".yml"):
        return expansion.for_storing(env_files.parse(text), other_keys, force=force)
    return Document(_parse_yaml(text))


def _least_json_size(text: str) -> int:
    """Return the bytes that JSON has at least without its spaces and optional escapes. This is far quicker than parsing."""
    return len(text) - sum(map(text.count, (" ", "\t", "\r", "\n", "\\/"))) - 5 * text.count("\\u")


def _dict_from_pairs(pairs: Iterable[tuple[str, Any]]) -> dict[str, Any]:
    secret: dict[str, Any] = {}
    for key, value in pairs:
        if key in secret:
            raise FormatError(f"the key {key!r} appears twice. Remove one")
        secret[key] = value
    return secret


def _require_mapping(content: object) -> dict[str, Any]:
    if isinstance(content, list) and all(isinstance(pair, list) and len(pair) == len(("key", "value")) for pair in content):
        # Like EGI's client, accept a list of [key, value] pairs.
        content = _dict_from_pairs((values.as_text(key), value) for key, value in content)
    if not isinstance(content, dict):
        raise FormatError("it has no key-value pairs. To store a whole file as one value, write KEY=@FILE")
    if content.keys() >= RESPONSE_FIELDS:
        raise FormatError(
            "it is a whole response of the service, with the values inside `data`. Add -field=data to the command of "
            "`bao` or `vault`, or pipe the response through `jq .data`"
        )
    return content


def _parse_yaml(text: str) -> dict[str, Any]:
    from . import yaml_values

    try:
        return _require_mapping(yaml_values.load(text))
    except yaml_values.YamlError as error:
        raise FormatError(str(error)) from None
