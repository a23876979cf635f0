"""Converts secrets to environment variables, for `run` and `get -f env`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NamedTuple

from ..base import values
from ..base.messages import ProblemError, redacted, shortened
from ..base.paths import SecretPath

PREFIX = "SECRET_"  # so that whoever can write a secret cannot set PATH or BASH_ENV


class Wanted(NamedTuple):
    """Selects what to export from the secret at `path`: all keys, or only `key` as the variable `name`."""

    path: SecretPath
    name: str = ""
    key: str = ""


def variables(wanted: list[Wanted], secrets: Mapping[SecretPath, Mapping[str, object]]) -> dict[str, str]:
    """Return the environment variables that `wanted` selects. `secrets` maps each path to the secret's values."""
    environment: dict[str, str] = {}
    sources: dict[str, tuple[str, str]] = {}
    for path, own_name, only in wanted:
        if own_name and only not in secrets[path]:
            raise ProblemError(f"{redacted(only)} not found in {redacted(path)}")
        for key in [only] if own_name else secrets[path]:
            name = own_name or PREFIX + re.sub("[^A-Za-z0-9]", "_", key).upper()
            source, value = _describe(path, key), values.as_text(secrets[path][key])
            if sources.setdefault(name, (path, key)) != (path, key):
                raise ProblemError(
                    f"{_describe(*sources[name])} and {source} would both be {shortened(name)}. "
                    "Rename one, or use: run NAME=PATH:KEY"
                )
            if "\0" in value:
                raise ProblemError(
                    f"{source} contains a zero byte, which an environment variable cannot hold. "
                    "To select only the keys that you need, pass NAME=PATH:KEY to the `run` command."
                )
            environment[name] = value
    return environment


def _describe(path: str, key: str) -> str:
    return f"{shortened(key)!r} of {redacted(path)}"


def assignments(path: SecretPath, secret: Mapping[str, object]) -> str:
    """Return the variables of a secret as assignments for a POSIX shell and for systemd's EnvironmentFile.

    Neither expands anything in single quotes. An apostrophe is put in double quotes, because systemd stops
    recognising quotes after an unquoted backslash.
    """
    environment = variables([Wanted(path)], {path: secret})
    return "".join(name + "='" + value.replace("'", "'\"'\"'") + "'\n" for name, value in environment.items())
