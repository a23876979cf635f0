"""The JSON document that `get --recursive` writes and `put --recursive` reads."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from itertools import count
from typing import IO, Any

from ..base.messages import ProblemError, redacted, warn
from ..base.text import decode
from ..base.values import Number, Values, as_json, from_json, why_not_storable
from .input_files import read_file_or_stdin

FORMAT = 1
MAX_SIZE = 500_000_000  # bytes: a VO's default quota. An import needs several times this much memory.
MAX_OBJECTS = 250_000  # secrets, and the JSON objects in their values. An import of so many takes over an hour.
TOO_LARGE = (
    "A document is limited to 500 MB and 250,000 secrets, including the JSON objects in their values. Export each subfolder "
    "separately, or split its lines into several documents"
)


def write(file: IO[bytes], secrets: Mapping[str, Values]) -> None:
    """Write one secret on each line. The document is ASCII, so neither a terminal nor a code page can misread it."""
    size = file.write(f'{{"format": {FORMAT}, "secrets": {{'.encode())
    for number, path in enumerate(sorted(secrets)):
        size += file.write(f"{',' * bool(number)}\n  {as_json(path)}: {as_json(secrets[path])}".encode())
    if size + file.write(b"\n}}\n") > MAX_SIZE or sum(map(_count_objects, secrets.values())) > MAX_OBJECTS:
        warn(f"This export cannot be imported. {TOO_LARGE}")
    try:
        check_relative_paths(secrets)
    except ProblemError as error:  # other clients can write characters that this Python does not know
        warn(f"This export cannot be imported until you rename a secret in it. {error}")


def _count_objects(value: object) -> int:
    if isinstance(value, dict):
        return 1 + sum(map(_count_objects, value.values()))
    return sum(map(_count_objects, value)) if isinstance(value, list) else 0


def is_export(content: Values) -> bool:
    """Return whether a JSON object has exactly the fields of a document."""
    return content.keys() == {"format", "secrets"} and isinstance(content["secrets"], dict)


def read(name: str) -> dict[str, Values]:
    """Return the secrets in a file, or on standard input if the name is empty, by their relative paths."""
    try:
        if not (text := decode(read_file_or_stdin(name, MAX_SIZE, TOO_LARGE))):
            raise ProblemError("It is empty")
        return _secrets_in(_parse(text))
    except OSError as error:
        problem = error.strerror
    except UnicodeError:
        problem = "It is not valid UTF-8 or UTF-16. Save it as UTF-8"
    except json.JSONDecodeError as error:
        problem = f"Line {error.lineno}, column {error.colno} is not valid JSON"
    except ProblemError as error:
        problem = str(error)
    raise ProblemError(f"{redacted(name) or 'Standard input'} cannot be imported: {problem}. Nothing was written")


def check_relative_paths(paths: Iterable[str]) -> None:
    """Refuse a path that could leave its folder, or be another spelling of a second path."""
    for path in paths:
        if {"", ".", ".."} & set(path.split("/")) or not path.isprintable():
            raise ProblemError(
                f"The path {redacted(path)!r} is not valid. It must have the form app/db, without `.`, `..`, "
                "extra slashes or invisible characters"
            )


def _parse(text: str) -> object:
    """Parse JSON, and stop as soon as it has too many objects."""
    objects = count(-1)  # the document and its field `secrets` do not count

    def within_limit(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        if next(objects) > MAX_OBJECTS:
            raise ProblemError(TOO_LARGE)
        return _without_duplicates(pairs)

    return from_json(text, within_limit)


def _without_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    content = dict(pairs)
    if len(content) < len(pairs):
        [(name, _)] = Counter(name for name, _ in pairs).most_common(1)
        raise ProblemError(f"The path or key {redacted(name)!r} appears twice. Remove one")
    return content


def _secrets_in(content: object) -> dict[str, Values]:
    field = content.get("format") if isinstance(content, dict) else None
    version = float(field) if isinstance(field, Number) else 0
    if version > FORMAT:
        raise ProblemError("It has a newer format. Upgrade this client")
    if not isinstance(content, dict) or not is_export(content) or version != FORMAT:
        raise ProblemError(
            'It must have the form {"format": 1, "secrets": {"PATH": {"KEY": "VALUE"}}}. For one secret, omit --recursive'
        )
    secrets: dict[str, Any] = content["secrets"]
    if not secrets:
        raise ProblemError("It has no secrets")
    check_relative_paths(secrets)
    for path, secret in secrets.items():
        if not isinstance(secret, dict) or not secret:
            raise ProblemError(f"The secret {redacted(path)!r} must be a JSON object with at least one key")
        if reason := why_not_storable(secret):
            raise ProblemError(f"The secret {redacted(path)!r} {reason}")
    return secrets
