"""Writes and deletes secrets, saving an undo copy first.

All changes must go through this module. A value of None means that the secret does not exist.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple

from ..base.messages import ProblemError, format_time, redacted, warn
from ..base.service import UncertainError, UnreachableError
from ..base.values import Values
from .folder import DeniedError, Folder, looks_like_value
from .undo_copies import LOG_IN_AGAIN, UndoCopies, may_have_succeeded
from .undo_journal import JOURNALS, Journal, record

ATTEMPTS = 8  # maximum number of attempts for `patch` if there are concurrent writers
EXPIRY_WARNING_SECONDS = 600  # warn if an undo copy expires sooner than this


class ChangedError(ProblemError):
    """Somebody has changed the secret since this command read it."""


class _SavedCopy(NamedTuple):
    """The journal and the name of an undo copy, or why there is none."""

    journal: Journal | None = None
    name: str = ""
    problem: str = ""


class Writer:
    """Changes one secret. Before each write, it stores a copy for undo, or tells the user that it cannot.

    Attributes:
        copies: the user's undo copies. The writers of one command share them.
        has_copy: whether the last write can be undone.
    """

    def __init__(self, folder: Folder, path: str, copies: UndoCopies | None = None) -> None:
        self._folder, self._path, self._full_path = folder, path, folder.full_path(path)
        self._prepared: _SavedCopy | None = None
        self.copies, self.has_copy = copies or UndoCopies(folder.login), False

    def prepare(self, before: Values | None, after: Values) -> str:
        """Save the undo copy for a later `exchange` of the same values. Return why there is no copy, or an empty string.

        The caller must report that reason. With FEDCLOUD_UNDO=required, it is raised as ProblemError.
        """
        self._prepared = saved = self._save_copy(before, after, self.copies.why_off)
        self.copies.reported.add(saved.problem)
        self._report_undo_problems(saved.problem, saved.journal)
        return saved.problem

    def overwrite(self, after: Values | None) -> Values | None:
        """Write the secret unconditionally, or delete it if `after` is None. If undo is enabled, return the old values."""
        before, problem, cached = None, "", self._folder.login.cached
        if not self.copies.why_off:
            try:
                before = self.copies.retried(lambda: self._folder.find(self._path))
            except UnreachableError:  # fail now, instead of waiting for the write to time out as well
                raise
            except (ProblemError, RecursionError) as error:  # a secret that cannot be read can still be replaced
                if isinstance(error, DeniedError) and cached and not self.copies.is_accepted(cached):
                    raise
                problem = f"the old secret could not be read: {_reason(error)}"
        with self._undoable_change(before, after, problem=problem):
            self._folder.store(self._path, after)
        return before

    def exchange(self, before: Values | None, after: Values | None, *, is_undo: bool = False) -> float:
        """Replace the secret if it still has the values `before`. Raises ChangedError.

        Returns:
            The seconds from the comparison to the end of the write. KV version 1 has no check-and-set, so another write in
            that time is lost.
        """
        with self._undoable_change(before, after, is_undo=is_undo):
            began = time.monotonic()
            if self._folder.find(self._path) != before:
                raise ChangedError(
                    f"Somebody has just changed {redacted(self._path)}. Nothing was written. Check it, and try again"
                )
            self._folder.store(self._path, after)
            return time.monotonic() - began

    def update(self, current: Values, patched: Callable[[Values], Values]) -> None:
        """Apply the idempotent function `patched` to the secret, retrying until a read-back confirms the change."""
        for attempt in range(ATTEMPTS + 1):
            if (wanted := patched(current)) == current:
                return
            if attempt < ATTEMPTS:
                window = 0.0
                with suppress(ChangedError):
                    window = self.exchange(current, wanted)
                # Wait before the read-back, so that a concurrent writer that read the old values has finished its write.
                time.sleep(min(2 * window, 2) + random.uniform(0.05, 0.1 * (1 + attempt)))  # noqa: S311 - jitter
                current = self._folder.read(self._path)
        raise ProblemError(f"Other writers keep overwriting your change to {redacted(self._path)}. Try again")

    @contextmanager
    def _undoable_change(
        self, before: Values | None, after: Values | None, *, problem: str = "", is_undo: bool = False
    ) -> Iterator[None]:
        """Record a change as pending before it is written, so that it can be undone even if the command is killed."""
        problem = self.copies.why_off or problem
        if not problem and before == after:  # nothing changes, so keep the previous undo copy as the latest
            yield
            return
        journal, name, problem = self._prepared or self._save_copy(before, after, problem)
        self._prepared = None
        history = self.copies.history(self._full_path)
        # Keep the timestamps increasing, even if the clock was set back.
        now = max(time.time(), history[0][1].time + 0.001 if history else 0)
        entry = {"time": now, "path": self._full_path, "pending": True, "undo": is_undo}
        if journal:
            try:
                journal.append(**entry, copy=name)
            except OSError as error:
                problem = _reason(error)
        self.has_copy = not problem
        self._report_undo_problems(problem, journal)
        if problem:  # record that this change has no copy, so that plain `undo` does not restore an older one
            journal = next((older for older, change in history if change.copy and not older.has_expired), None)
            record(journal, **entry, copy="")
        try:
            yield
        except ProblemError as error:
            if not may_have_succeeded(error):
                record(journal, cancel=now)
            raise
        record(journal, confirm=now)

    def _save_copy(self, before: Values | None, after: Values | None, problem: str) -> _SavedCopy:
        if problem:
            return _SavedCopy(problem=problem)
        if looks_like_value(self._path):  # the path may contain a secret, so do not journal it
            return _SavedCopy(problem="the path looks like KEY=VALUE. If it is a path, write ./ in front of it")
        try:
            return _SavedCopy(*self.copies.save(before, after))
        except (ProblemError, OSError, RecursionError) as error:
            return _SavedCopy(problem=_reason(error))

    def _report_undo_problems(self, problem: str, journal: Journal | None) -> None:
        """Warn if the undo copy is missing or expires soon. With FEDCLOUD_UNDO=required, a missing copy is an error."""
        if problem and self.copies.is_required:
            raise ProblemError(f"Nothing was changed, because FEDCLOUD_UNDO=required and there is no undo copy: {problem}")
        if problem and not self.copies.why_off:
            warning = f"This change cannot be undone: {problem}"
        elif journal and journal.usable_until < time.time() + EXPIRY_WARNING_SECONDS:
            warning = (
                f"This change can be undone only until {format_time(journal.usable_until)}, because your cached token "
                f"expires soon. {LOG_IN_AGAIN}"
            )
        else:
            return
        if (cause := problem or warning) not in self.copies.reported:
            self.copies.reported.add(cause)
            warn(warning)


def _reason(error: Exception) -> str:
    if isinstance(error, RecursionError):
        return "the secret is nested too deeply"
    if isinstance(error, OSError):
        return f"{error.filename or JOURNALS} cannot be written: {error.strerror}"
    return "the service did not respond" if isinstance(error, UncertainError) else str(error)
