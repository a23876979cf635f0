"""Converts secrets to environment variables, for `run`, `get -f env` and `get -f references`.

The name of a variable comes from the user, or has a prefix. So whoever can write a secret cannot set PATH or BASH_ENV.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from ..base.messages import ProblemError, UsageError, first_few, quoted_names, redacted, shortened
from ..base.paths import SecretPath, parse_path
from ..base.settings import TOKEN_SETTINGS
from ..base.values import Values, as_text

TOKENS = {
    *("OIDC_ACCESS_TOKEN", "VAULT_TOKEN", "BAO_TOKEN", "VAULT_ROLE_ID", "VAULT_SECRET_ID"),
    *(f"FEDCLOUD_{name.upper()}" for name in TOKEN_SETTINGS),
}
PREFIX = "SECRET_"
NAME = "[A-Za-z_][A-Za-z0-9_]*"
KEY = r"[\w.-]+"  # the names that a .env file and a program can have, but not a shell
HOLE = "\0"  # marks the place of a variable in a text. No file and no argument has this character
VO = rf"[A-Za-z0-9_{HOLE}][A-Za-z0-9_.{HOLE}-]*"
REFERENCE = rf"(?:secret://|vo://(?P<vo>{VO})/)(?P<path>.+):(?P<key>[^:\n]+)"
NOT_A_REFERENCE = "A reference must be the whole value, in the form secret://PATH:KEY or vo://VO/PATH:KEY"
# A value that was probably meant as a reference, or as a template with one. secrets/key.pem is an ordinary path, and
# vos://cadc.nrc.ca~vault/ada is an address of VOSpace.
LIKE_REFERENCE = rf"(?is)^(?!vos://(?!{VO}/.*:))\s*(secrets?|vos?)(\s*:\s*/|//|:.*:)|\b(secret|vo)://"
NOT_PERSONAL = (
    "--no-prefix works only in your personal folder, because elsewhere other people can choose the keys. Name each "
    "variable yourself, with `run NAME=PATH:KEY` or `run --env-file`"
)


class Place(NamedTuple):
    """Where a secret is. An empty `vo` means the personal folder, or the locker."""

    vo: str
    path: SecretPath

    def __str__(self) -> str:
        return f"vo://{self.vo}/{self.path}" if self.vo else f"secret://{self.path}"


class Wanted(NamedTuple):
    """Selects what to export from a secret: all keys, or only `key` as the variable `name`, or as a file that it names."""

    place: Place
    name: str = ""
    key: str = ""
    is_file: bool = False
    is_binary: bool = False


def inherited_environment() -> dict[str, str]:
    """Return the user's environment without the tokens, and without the LC_CTYPE that Python sets in the locale C."""
    inherited = {name: value for name, value in os.environ.items() if name.upper() not in TOKENS}
    with suppress(OSError):
        if "LC_CTYPE" in inherited:
            original = re.findall(b"(?:^|\0)LC_CTYPE=([^\0]*)", Path("/proc/self/environ").read_bytes())
            del inherited["LC_CTYPE"]
            inherited.update(("LC_CTYPE", os.fsdecode(value)) for value in original)
    return inherited


def filled(text: str, insertions: Iterable[str]) -> str:
    """Replace each HOLE with the next of `insertions`."""
    remaining = iter(insertions)
    return re.sub(HOLE, lambda _: next(remaining), text)


def parse_reference(name: str, text: str, insertions: Iterable[str] = ()) -> Wanted:
    """Return what secret://PATH:KEY or vo://VO/PATH:KEY selects. Raises UsageError.

    The text is split before it gets its `insertions`, so a colon or a slash in them cannot move the end of a part.
    """
    if match := re.fullmatch(REFERENCE, text):
        remaining = iter(insertions)
        vo, path, key = (filled(part, remaining) for part in match.groups(""))
        if not vo or re.fullmatch(VO, vo):
            return Wanted(Place(vo, parse_path(path, may_leave=False)), name, key)
    raise UsageError(NOT_A_REFERENCE)


def check_found(wanted: Sequence[Wanted], secrets: Mapping[Place, Values], problems: Sequence[str] = ()) -> None:
    """Name all missing keys at once, after the `problems` of the secrets that could not be read."""
    missing = (each for each in wanted if each.name and each.place in secrets and each.key not in secrets[each.place])
    if found := [*problems, *(f"{redacted(each.key)} not found in {redacted(each.place.path)}" for each in missing)]:
        raise ProblemError(first_few(found))


def variables(wanted: Sequence[Wanted], secrets: Mapping[Place, Values], *, no_prefix: bool = False) -> dict[str, str]:
    """Return the values that `wanted` selects, by the name of their variable.

    With `no_prefix`, a whole secret overrides an earlier one.
    """
    sources: dict[str, Wanted] = {}
    named = {request.name for request in wanted}
    check_found(wanted, secrets)
    for request in wanted:
        secret = secrets[request.place]
        for key in [request.key] if request.name else secret:
            name = request.name or (key if no_prefix else PREFIX + re.sub("[^A-Za-z0-9]", "_", key).upper())
            source = request._replace(name=name, key=key)
            if not re.fullmatch(KEY, name):
                raise ProblemError(
                    f"{_describe(source)} is not a valid name of a variable, which has only letters, digits and `_.-`. "
                    "Rename the key, or omit --no-prefix"
                )
            if sources.get(name, source) != source and (not no_prefix or name in named):
                raise ProblemError(
                    f"{_describe(sources[name])} and {_describe(source)} would both be {shortened(name)}. "
                    "Rename one, or use: run NAME=PATH:KEY"
                )
            sources[name] = source
    environment = {name: as_text(secrets[source.place][source.key]) for name, source in sources.items()}
    for name, source in sources.items():
        if "\0" in environment[name] and not source.is_file:
            raise ProblemError(
                f"{_describe(source)} contains a zero byte, which an environment variable cannot hold. "
                "To select only the keys that you need, pass NAME=PATH:KEY to the `run` command."
            )
    return environment


def referenced_values(references: Sequence[Wanted], secrets: Mapping[Place, Values]) -> dict[Wanted, str]:
    """Return the value of each reference."""
    return {each: variables([each], secrets)[each.name] for each in references}


def _describe(source: Wanted) -> str:
    return f"{shortened(source.key)!r} of {redacted(source.place.path)}"


def assignments(place: Place, secret: Values, *, no_prefix: bool) -> str:
    """Return the variables of a secret as assignments for a POSIX shell, systemd's EnvironmentFile and dotenv libraries."""
    if no_prefix:
        _check_names(place, secret, "Rename the key, or omit --no-prefix")
    environment = variables([Wanted(place)], {place: secret}, no_prefix=no_prefix)
    # `run --env-file` would read the secret that a writer has chosen. Quotes cannot prevent that: 2.2.0 quoted references.
    if names := [name for name, value in environment.items() if re.fullmatch(REFERENCE, value)]:
        raise ProblemError(
            f"The value of {quoted_names(names)} is a reference, which `run --env-file` would follow. Use -f json, or "
            "give the path to `run`"
        )
    return "".join(f"{name}={_quoted(value)}\n" for name, value in environment.items())


def references(place: Place, keys: Sequence[str]) -> str:
    """Return a file for `run --env-file` that sets a variable for each key."""
    _check_names(place, keys, "Rename the key, or write its line yourself")
    is_plain = re.fullmatch(r"[\w./@-]+", place.path, re.ASCII)
    texts = {key: f"{place}:{key}" for key in keys}
    # In single quotes, the user could not insert ${STAGE}.
    return "".join(f"{key}={text if is_plain else _quoted(text, prefer_double=True)}\n" for key, text in texts.items())


def _check_names(place: Place, keys: Iterable[str], advice: str) -> None:
    for key in keys:
        if not re.fullmatch(NAME, key):
            raise ProblemError(
                f"{_describe(Wanted(place, key=key))} is not a valid name of a variable, which has only letters, digits "
                f"and _, and does not begin with a digit. {advice}"
            )


def _quoted(value: str, *, prefer_double: bool = False) -> str:
    """Quote a value so that nothing in it is expanded.

    dotenv libraries cannot join quoted parts, so a value with an apostrophe gets double quotes if a shell leaves it alone
    there. Otherwise only the apostrophe gets them, because systemd stops recognising quotes after an unquoted backslash.
    """
    if ("'" in value or prefer_double) and not re.search(r"[$`\\!]", value):
        return '"' + value.replace('"', '\\"') + '"'
    return "'" + value.replace("'", "'\"'\"'") + "'"
