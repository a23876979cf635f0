"""Every change of a secret goes through this module, which keeps the copy for undo. None stands for no secret."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http import HTTPStatus

from ..base.messages import ProblemError, warn
from ..base.service import RefusedError, UncertainError
from ..base.values import Values
from .folder import DeniedError, Folder, looks_like_value
from .undo_copies import save_copy, undo_is_on
from .undo_journal import Journal, last_change

ATTEMPTS = 8  # of a patch, while others change the same secret


class ChangedError(ProblemError):
    """Somebody has changed the secret since this command read it."""


def overwrite(folder: Folder, path: str, after: Values | None) -> Values | None:
    """Store or delete a secret, whatever is there. Only for undo is it read first; then return what it was."""
    before, problem = None, ""
    if undo_is_on(folder.login):
        try:
            before = folder.find(path)
        except (DeniedError, RefusedError, RecursionError):  # a secret that cannot be read can still be replaced
            problem = "the old secret could not be read"
    with _undoable(folder, path, before, after, problem=problem):
        folder.store(path, after)
    return before


def exchange(folder: Folder, path: str, before: Values | None, after: Values | None, *, is_undo: bool = False) -> float:
    """Replace a secret that still has the values `before`. Raises ChangedError.

    Returns:
        The seconds from the comparison to the end of the write. KV version 1 has no check-and-set, so another write in
        that time is lost.
    """
    with _undoable(folder, path, before, after, is_undo=is_undo):
        began = time.monotonic()
        if folder.find(path) != before:
            raise ChangedError(f"Somebody has just changed {path}. Nothing was written. Look at it, and try again")
        folder.store(path, after)
        return time.monotonic() - began


def update(folder: Folder, path: str, current: Values, patched: Callable[[Values], Values]) -> None:
    """Apply a function to a secret, until a read-back shows that it has nothing more to change."""
    for attempt in range(ATTEMPTS + 1):
        if (wanted := patched(current)) == current:
            return
        if attempt < ATTEMPTS:
            window = 0.0
            with suppress(ChangedError):
                window = exchange(folder, path, current, wanted)
            # A writer that has read before our write needs about as long for its own. The read-back must come after it.
            time.sleep(min(2 * window, 2) + random.uniform(0.05, 0.1 * (1 + attempt)))  # noqa: S311 - jitter
            current = folder.read(path)
    raise ProblemError(f"Others keep changing {path}, and your change is not in it. Try again")


@contextmanager
def _undoable(
    folder: Folder, path: str, before: Values | None, after: Values | None, *, problem: str = "", is_undo: bool = False
) -> Iterator[None]:
    """Record a change before it is written, so that it can be undone even if the command is killed.

    An undo is recorded only after it is written. If it fails, the next undo must find the same copy again.
    """
    login, is_on = folder.login, undo_is_on(folder.login)
    if not login.cached or (is_on and not problem and before == after):  # a repeated command keeps the first copy
        yield
        return
    journal, full_path, copy = Journal(login.cached), folder.full_path(path), ""
    if looks_like_value(path):  # the journal would have the value
        problem = "its path looks like KEY=VALUE. If it is a path, write ./ in front of it"
    if is_on and not problem:
        try:
            copy = save_copy(login, journal, before, after)
        except ProblemError as error:
            problem = str(error)
        except RecursionError:
            problem = "the secret has too many levels for a copy"
    older = last_change(login.cached, full_path)
    now = max(time.time(), older[1].time + 0.001 if older else 0)  # also if the clock was set back

    def record() -> str:
        """Add the change to the journal. Return why it cannot be undone, or nothing."""
        if copy or older:  # a change without a copy hides the older copy
            try:
                journal.append(time=now, path=full_path, copy=copy)
            except OSError as error:
                return f"{journal.file} cannot be written: {error.strerror}"
        return problem

    if not is_undo:
        problem = record()
    try:
        yield
    except ProblemError as error:
        is_uncertain = isinstance(error, UncertainError) or getattr(error, "status", 0) >= HTTPStatus.INTERNAL_SERVER_ERROR
        if (copy or older) and not is_uncertain:
            with suppress(OSError):
                journal.append(cancel=now)
        raise
    if is_undo:
        problem = record()
    if is_on and problem:
        warn(f"This change cannot be undone: {problem}")
