"""Converts secrets to environment variables, for `run` and `get -f env`.

The name of a variable comes from the user, or has a prefix. So whoever can write a secret cannot set PATH or BASH_ENV.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ..base import values
from ..base.messages import ProblemError, UsageError, redacted, shortened
from ..base.paths import SecretPath, parse_path

PREFIX = "SECRET_"
NAME = "[A-Za-z_][A-Za-z0-9_]*"
REFERENCE = r"(?:secret://|vo://(?P<vo>[A-Za-z0-9_][A-Za-z0-9_.-]*)/)(?P<path>.+):(?P<key>[^:\n]+)"
# A value that was probably meant as a reference, or as a template with one. secrets/key.pem is an ordinary path.
LIKE_REFERENCE = r"(?is)^\s*(secrets?|vos?)(\s*:\s*/|//|:.*:)|\b(secret|vo)://"
NOT_PERSONAL = (
    "--no-prefix works only in your personal folder, because elsewhere other people can choose the keys. Name each "
    "variable yourself, with `run NAME=PATH:KEY` or `run --env-file`"
)


class Place(NamedTuple):
    """Where a secret is. An empty `vo` means the personal folder, or the locker."""

    vo: str
    path: SecretPath


class Wanted(NamedTuple):
    """Selects what to export from a secret: all keys, or only `key` as the variable `name`, or as a file that it names."""

    place: Place
    name: str = ""
    key: str = ""
    is_file: bool = False


def parse_reference(name: str, text: str) -> Wanted | None:
    """Return what secret://PATH:KEY or vo://VO/PATH:KEY selects, or None for an ordinary value. Raises UsageError."""
    if match := re.fullmatch(REFERENCE, text):
        return Wanted(Place(match["vo"] or "", parse_path(match["path"], may_leave=False)), name, match["key"])
    if re.search(LIKE_REFERENCE, text):
        raise UsageError("A reference must be the whole value, in the form secret://PATH:KEY or vo://VO/PATH:KEY")
    return None


def variables(
    wanted: Sequence[Wanted], secrets: Mapping[Place, values.Values], *, no_prefix: bool = False
) -> dict[str, str]:
    """Return the values that `wanted` selects, by the name of their variable."""
    environment: dict[str, str] = {}
    sources: dict[str, Wanted] = {}
    for request in wanted:
        secret = secrets[request.place]
        if request.name and request.key not in secret:
            raise ProblemError(f"{redacted(request.key)} not found in {redacted(request.place.path)}")
        for key in [request.key] if request.name else secret:
            name = request.name or (key if no_prefix else PREFIX + re.sub("[^A-Za-z0-9]", "_", key).upper())
            source, value = request._replace(name=name, key=key), values.as_text(secret[key])
            if not request.name and not re.fullmatch(NAME, name):
                raise ProblemError(
                    f"{_describe(source)} is not a valid name of a variable, which has only letters, digits and _, and "
                    "does not begin with a digit. Rename the key, or omit --no-prefix"
                )
            if sources.setdefault(name, source) != source:
                raise ProblemError(
                    f"{_describe(sources[name])} and {_describe(source)} would both be {shortened(name)}. "
                    "Rename one, or use: run NAME=PATH:KEY"
                )
            if "\0" in value and not request.is_file:
                raise ProblemError(
                    f"{_describe(source)} contains a zero byte, which an environment variable cannot hold. "
                    "To select only the keys that you need, pass NAME=PATH:KEY to the `run` command."
                )
            environment[name] = value
    return environment


def _describe(source: Wanted) -> str:
    return f"{shortened(source.key)!r} of {redacted(source.place.path)}"


def assignments(place: Place, secret: values.Values, *, no_prefix: bool) -> str:
    """Return the variables of a secret as assignments for a POSIX shell, systemd's EnvironmentFile and dotenv libraries."""
    environment = variables([Wanted(place)], {place: secret}, no_prefix=no_prefix)
    return "".join(f"{name}={_quoted(value)}\n" for name, value in environment.items())


def _quoted(value: str) -> str:
    """Quote a value so that nothing in it is expanded.

    dotenv libraries cannot join quoted parts, so a value with an apostrophe gets double quotes if a shell leaves it alone
    there. Otherwise only the apostrophe gets them, because systemd stops recognising quotes after an unquoted backslash.
    """
    if "'" in value and not re.search(r"[$`\\!]", value):
        return '"' + value.replace('"', '\\"') + '"'
    return "'" + value.replace("'", "'\"'\"'") + "'"
