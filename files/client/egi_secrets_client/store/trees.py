"""Reads and writes all secrets below a path, for the recursive commands."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import NamedTuple

from ..base.messages import ProblemError, inform, quoted_names, redacted, warn
from ..base.progress import with_progress
from ..base.service import TOO_LARGE_MESSAGE
from ..base.values import Values
from .changes import ChangedError, Writer
from .folder import DeniedError, Folder
from .limits import MAX_STORED_SIZE, has_too_many_strings, stored_size
from .undo_copies import UndoCopies


class _Write(NamedTuple):
    path: str
    before: Values | None
    after: Values
    writer: Writer


def counted(number: int) -> str:
    """Return a text such as "1 secret" or "2 secrets"."""
    return f"{number} secret{'s' * (number != 1)}"


def read_tree(folder: Folder, top: str) -> dict[str, Values]:
    """Return the secrets below `top`, by their paths relative to it. Warn of those that the user may expect there too."""
    prefix = f"{top.strip('/')}/".lstrip("/")
    secrets: dict[str, Values] = {}
    for path in with_progress("Reading", list(with_progress("Listing", folder.walk(top)))):
        if (secret := folder.find(path)) is None:
            warn(f"{redacted(path)!r} is not included, because it has just been deleted")
        else:
            secrets[path.removeprefix(prefix)] = secret
    if older := folder.older_paths(top):
        source = redacted(posixpath.normpath(f"{folder.older}/{top}"))
        warn(f"The folder of older clients is not included, and has {counted(len(older))}. Its path is {source}")
    if folder.is_listed_as(top, "secret"):
        if not secrets:
            raise ProblemError(f"{redacted(top)} is a secret, not a folder. Omit --recursive")
        warn(f"The secret {redacted(top)} is not included, only the folder of the same name")
    if not secrets:
        raise ProblemError(f"No secrets found in {redacted(top)!r}")
    return secrets


def write_tree(folder: Folder, top: str, secrets: Mapping[str, Values], *, force: bool) -> str:
    """Write secrets below `top`, after checking all of them. Return the counts, for a message.

    Secrets that already have the same values are skipped, so an interrupted command can be repeated.
    """
    copies = UndoCopies(folder.login)
    writes = _plan(folder, {f"{top.rstrip('/')}/{name}": secret for name, secret in secrets.items()}, copies)
    replaced = [write for write in writes if write.before is not None]
    if replaced and not force:
        raise ProblemError(
            f"Nothing was written, because the target has {counted(len(replaced))} with other values: "
            f"{quoted_names([write.path for write in replaced])}. To replace them, add --force"
            + f". That cannot be undone: {copies.why_off}"
            * bool(copies.why_off)
        )
    _save_undo_copies(writes if copies.is_required else replaced)
    _apply(writes)
    new, unchanged = len(writes) - len(replaced), len(secrets) - len(writes)
    return f"{counted(len(secrets))}: {new} new, {len(replaced)} replaced, {unchanged} unchanged"


def _plan(folder: Folder, wanted: Mapping[str, Values], copies: UndoCopies) -> list[_Write]:
    for path, secret in wanted.items():
        folder.check_target(path)
        if stored_size(folder.full_path(path), secret) > MAX_STORED_SIZE:
            raise ProblemError(f"{redacted(path)!r}: {TOO_LARGE_MESSAGE}. Nothing was written")
    writes = [
        _Write(path, before, secret, Writer(folder, path, copies))
        for path, secret in with_progress("Checking", wanted.items())
        if (before := folder.find(path)) != secret
    ]
    # Only the server knows its limit of strings. Begin with the secrets that it may refuse, while nothing has changed.
    return sorted(writes, key=lambda write: not has_too_many_strings(write.after))


def _save_undo_copies(writes: list[_Write]) -> None:
    """Save the copies before the first write, because only that shows which changes `undo` covers."""
    uncovered: dict[str, list[str]] = {}
    for write in with_progress("Preparing undo", writes):
        if problem := write.writer.prepare(write.before, write.after):
            uncovered.setdefault(problem, []).append(write.path)
    for problem, paths in uncovered.items():
        warn(f"Replacing {counted(len(paths))} ({quoted_names(paths)}) cannot be undone: {problem}")


def _apply(writes: list[_Write]) -> None:
    done = 0
    try:
        for write in with_progress("Writing", writes):
            write.writer.exchange(write.before, write.after)
            done += 1
    except (DeniedError, ChangedError):  # these name the path
        raise
    except ProblemError as error:
        raise ProblemError(f"{redacted(writes[done].path)!r}: {error}") from None
    finally:
        if done < len(writes):
            inform(f"Stopped after writing {done} of {counted(len(writes))}. If you repeat the command, it writes the rest")
