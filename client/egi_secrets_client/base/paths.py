"""Turns what the user has typed into the path of a secret or a folder. The store accepts only such paths."""

from __future__ import annotations

import posixpath
import re
from typing import Literal, NewType

from .messages import UsageError, redacted

SecretPath = NewType("SecretPath", str)  # relative to the folder of the command. Only this module creates one
TOP = SecretPath(".")


def parse_path(text: str, kind: Literal["secret", "folder", "listing"] = "secret", *, may_leave: bool = True) -> SecretPath:
    """Return the path that an argument names, or raise UsageError. No message repeats the argument, which may be a secret.

    A path is names with single slashes between them, after an optional `./` or `../`. Nothing else is accepted, because an
    empty variable turns "$A/db" or "app/$A" into another spelling of a different path.

    Args:
        text: the argument.
        kind: what it must name. A folder can also be a dot. A listing is a folder that can end with a slash, as `list`
            prints it.
        may_leave: whether it can begin with `../`, as the paths of the older layout do.
    """
    form = "Write it as app/db" if kind == "secret" else "Write it as app/test, or a dot for the top folder"
    if not text.isprintable():
        raise UsageError("The path has a line break, another control character, or invalid UTF-8. Remove them")
    if not text:
        raise UsageError(f"The path is empty. {form}")
    if text.startswith(("secret://", "vo://")):
        raise UsageError(
            "A reference works only in the file of --env-file, and in `run NAME=REFERENCE`. Give the path alone, and for "
            "the folder of a VO add --vo VO"
        )
    path = text.removesuffix("/") if kind == "listing" else text
    if "" in path.split("/"):
        raise UsageError(f"The path has an empty part or an outer slash, so a variable in it may be empty. {form}")
    if path == TOP:
        if kind == "secret":
            raise UsageError(
                "A dot is the top folder. Give the path of a secret, such as app/db, or a command with --recursive"
            )
        return TOP
    if {".", ".."} & set(re.sub(r"^(\./)?(\.\./)*" if may_leave else r"^\./", "", path).split("/")):
        raise UsageError(f"The path has `.` or `..` where a name must be. {form}")
    return SecretPath(path)


def check_vo(vo: str | None) -> None:
    """Validate --vo. It becomes part of the path, so a value such as `..` would select a different folder."""
    if vo is not None and not re.fullmatch(r"\w[\w.-]*", vo, re.ASCII):
        raise UsageError(f"--vo is {redacted(vo)!r}. Give the name of a VO")


def joined(folder: str, *names: str) -> SecretPath:
    """Return the path of an entry below a folder, in the form that `list --recursive` shows.

    The names must not come from the command line, which only `parse_path` reads.
    """
    return SecretPath(posixpath.normpath("/".join((".", folder, *names))))
