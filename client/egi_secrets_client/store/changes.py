"""Writes and deletes secrets, saving an undo copy first.

All changes must go through this module. A value of None means that the secret does not exist.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from ..base.messages import ProblemError, format_time, redacted, warn
from ..base.paths import SecretPath
from ..base.values import Values
from .folder import DeniedError, Folder
from .undo_copies import LOG_IN_AGAIN, NoCopyError, SavedCopy, UndoCopies, may_have_succeeded, reason_of
from .undo_journal import Journal, record

ATTEMPTS = 8  # maximum number of attempts for `patch` if there are concurrent writers
EXPIRY_WARNING_SECONDS = 600  # warn if an undo copy expires sooner than this


class ChangedError(ProblemError):
    """Somebody has changed the secret since this command read it."""


class _AlreadyDoneError(ProblemError):
    """Cancels the journal entry of a change that another command has made."""


class Writer:
    """Changes one secret. Before each write, it stores a copy for undo, or tells the user that it cannot.

    Args:
        folder: the folder of the secret.
        path: its path in that folder.
        copies: the user's undo copies, if several writers share them.
        prepared: the copy for the first change, if an import has already saved it or reported why it could not.

    Attributes:
        copies: the user's undo copies.
    """

    def __init__(
        self, folder: Folder, path: SecretPath, copies: UndoCopies | None = None, prepared: SavedCopy | None = None
    ) -> None:
        self._folder, self._path, self._full_path, self._prepared = folder, path, folder.full_path(path), prepared
        self.copies = copies or UndoCopies(folder)
        self._old: Values | None = None
        self._why_unread = "the old secret could not be read"

    def read(self) -> Values | None:
        """Return the values that `overwrite` would replace, or an empty mapping if the secret does not exist.

        The result is None if the login may not read the secret, or if a read would consume one of its limited uses.
        """
        if not self._folder.can_spare_requests:
            return None
        try:
            self._old, self._why_unread = self.copies.retried(lambda: self._folder.find(self._path)), ""
        except DeniedError:
            if (cached := self._folder.login.cached) and not self.copies.is_accepted(cached):
                raise
            return None
        return self._old or {}

    def overwrite(self, after: Values | None, if_no_copy: Callable[[], None] = lambda: None) -> None:
        """Write the secret unconditionally, or delete it if `after` is None. An error of `if_no_copy` stops that."""
        if self._why_unread and not self.copies.why_off:
            with suppress(RecursionError):  # a secret that this client cannot parse can still be deleted
                self.read()
        with self._undoable_change(self._old, after, problem=self._why_unread, if_no_copy=if_no_copy):
            self._folder.store(self._path, after)

    def exchange(self, before: Values | None, after: Values | None, *, is_undo: bool = False) -> float | None:
        """Replace the secret if it still has the values `before`. Raises ChangedError.

        Returns:
            The seconds from the comparison to the end of the write. KV version 1 has no check-and-set, so another write in
            that time is lost. None if another command has just made the same change.
        """
        with suppress(_AlreadyDoneError), self._undoable_change(before, after, is_undo=is_undo):
            began = time.monotonic()
            if (current := self._folder.find(self._path)) != before:
                if current == after:
                    raise _AlreadyDoneError
                raise ChangedError(f"Somebody has just changed {redacted(self._path)}. Nothing was written. Check it first")
            self._folder.store(self._path, after)
            return time.monotonic() - began
        return None

    def update(self, current: Values, patched: Callable[[Values], Values]) -> None:
        """Apply the idempotent function `patched` to the secret, retrying until a read-back confirms the change."""
        for attempt in range(ATTEMPTS + 1):
            if (wanted := patched(current)) == current:
                return
            if attempt < ATTEMPTS:
                window = 0.0
                with suppress(ChangedError):
                    window = self.exchange(current, wanted) or 0.0
                # Wait before the read-back, so that a concurrent writer that read the old values has finished its write.
                time.sleep(min(2 * window, 2) + random.uniform(0.05, 0.1 * (1 + attempt)))  # noqa: S311 - jitter
                current = self._folder.read(self._path)
        raise ProblemError(f"Other writers keep overwriting your change to {redacted(self._path)}. Try again")

    @contextmanager
    def _undoable_change(
        self,
        before: Values | None,
        after: Values | None,
        *,
        problem: str = "",
        is_undo: bool = False,
        if_no_copy: Callable[[], None] = lambda: None,
    ) -> Iterator[None]:
        """Record a change as pending before it is written, so that it can be undone even if the command is killed."""
        problem = self.copies.why_off or problem
        if not problem and before == after:  # nothing changes, so keep the previous undo copy as the latest
            yield
            return
        saved, self._prepared = self._prepared or self._save_copy(before, after, problem), None
        journal, problem = saved.journal, saved.problem
        history = self.copies.history(self._full_path)
        now = self.copies.new_time(after=history[0][1].time if history else 0)
        entry = {"time": now, "path": self._full_path, "pending": True, "undo": is_undo}
        if saved.import_id or saved.pack:
            entry |= {"import": saved.import_id, "pack": saved.pack}
        if journal and not problem:
            try:
                journal.append(**entry, copy=saved.name)
            except OSError as error:
                problem = reason_of(error)
        self._report_undo_problems(problem, None if problem else journal)
        if problem:  # record that this change has no copy, so that plain `undo` does not restore an older one
            if_no_copy()
            journal = next((older for older, change in history if change.copy and not older.has_expired), journal)
            record(journal, **entry, copy="")
        try:
            yield
        except ProblemError as error:
            if not may_have_succeeded(error):
                record(journal, cancel=now)
            raise
        record(journal, confirm=now)

    def _save_copy(self, before: Values | None, after: Values | None, problem: str) -> SavedCopy:
        if problem:
            return SavedCopy(problem=problem)
        try:
            return self.copies.save(before, after)
        except (ProblemError, OSError, RecursionError) as error:
            return SavedCopy(problem=reason_of(error))

    def _report_undo_problems(self, problem: str, journal: Journal | None) -> None:
        """Warn if the undo copy is missing or expires soon. With FEDCLOUD_UNDO=required, a missing copy is an error."""
        if problem and self.copies.is_required:
            raise NoCopyError(problem)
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
