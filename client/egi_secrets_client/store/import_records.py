"""Records in the undo journals which changes belong to an import. Copying or deleting a folder counts as an import."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence

from ..base.cached_logins import cached_logins
from ..base.messages import ProblemError, redacted
from ..base.paths import SecretPath, joined
from .folder import Folder
from .trees import Step
from .undo_copies import SavedCopy, UndoCopies, fingerprint, new_name
from .undo_journal import Change, Import, Journal, record


def _attempt_name(vo: str, top: str) -> str:
    return f"{vo}:{redacted(joined(top))}"


def record_attempt(vo: str, top: str) -> None:
    """Record that an import has started, so that `undo --recursive` does not take an earlier one for it.

    Call this before anything can fail. That includes `parse_path`, so `top` is the text that the user has typed. The user
    is not known until the login, so every journal with imports gets the line.
    """
    for journal in map(Journal, cached_logins()):
        if journal.imports:
            record(journal, attempt=_attempt_name(vo, top))


def has_failed_attempt(folder: Folder, top: SecretPath, copies: UndoCopies) -> bool:
    """Return whether the last import into `top` has ended before it began to write."""
    return any(_attempt_name(folder.vo, top) in each.attempts for each in _journals_of(copies, folder.full_path(top)))


def _journals_of(copies: UndoCopies, target: str) -> list[Journal]:
    return [journal for journal in copies.journals if any(run.folder == target for run in journal.imports)]


def recorded_imports(copies: UndoCopies) -> list[Import]:
    """Return the runs of all imports, the newest first."""
    return sorted({run for journal in copies.journals for run in journal.imports}, reverse=True)


def changes_of(copies: UndoCopies, run: Import) -> dict[str, tuple[Journal, Change]]:
    """Return the last change that an import has made to each full path. This includes the runs that it has resumed."""
    changes = [(journal, change) for journal in copies.journals for change in journal.changes_of_import(run.id)]
    return {entry[1].path: entry for entry in sorted(changes, key=lambda entry: entry[1].time)}


class ImportRecord:
    """The journal entries for one run of an import. A run that resumes an import gets the same ID.

    The run is also recorded in each journal that has an older import into the folder, so that `undo --recursive` does not
    take that one for the last, even if this run saves no copies or its own login expires first.
    """

    def __init__(self, folder: Folder, top: SecretPath, copies: UndoCopies, steps: Sequence[Step]) -> None:
        target = folder.full_path(top)
        last = next((run for run in recorded_imports(copies) if run.folder == target), None)
        wanted = {folder.full_path(step.path): step for step in steps}
        self._resumed = last.id if last and _resumes(copies, last, wanted) else ""
        now = max(time.time(), last.time + 0.001 if last else 0)  # the clock may have been set back
        self._run, self._attempt = Import(now, self._resumed or new_name(), target), _attempt_name(folder.vo, top)
        self._journals = _journals_of(copies, target)

    def begin(self, saved: Mapping[str, SavedCopy]) -> dict[str, SavedCopy]:
        """Make this the last import into its folder, before the first write. Return the copies, marked as its own."""
        if not saved and not self._resumed:  # there is nothing to write, so it remains an attempt
            self._journals = []
        with_copies: Iterable[Journal] = (copy.journal for copy in saved.values() if copy.journal)
        self._journals, run = [*dict.fromkeys([*with_copies, *self._journals])], self._run
        self._record({"time": run.time, "import": run.id, "folder": run.folder, "began": self._attempt})
        first = next(iter(self._journals), None)  # for changes without a copy, so that `undo --recursive` can name them
        return {path: copy._replace(journal=copy.journal or first, import_id=run.id) for path, copy in saved.items()}

    def finish(self) -> None:
        """Record that all steps are done, so that no later run counts as the same import."""
        self._record({"finished": self._run.id})

    def _record(self, event: Mapping[str, object]) -> None:
        for journal in self._journals:
            record(journal, **event)


def _resumes(copies: UndoCopies, last: Import, wanted: Mapping[str, Step]) -> bool:
    """Return whether `last` has stopped early, and the steps have the same result for everything that it has changed."""
    if copies.why_off or any(last.id in journal.finished for journal in copies.journals):
        return False
    is_deletion = not any(step.after for step in wanted.values())  # it has no step for a secret that is already deleted
    for path, (journal, change) in changes_of(copies, last).items():
        if not (path in wanted or is_deletion) or journal.has(reverted=change.copy):
            return False
        try:
            copy = copies.load(journal, change)
        except ProblemError:  # if in doubt, `undo --recursive` must revert less
            return False
        if copy and copy.after != fingerprint(None if is_deletion else wanted[path].after):
            return False
    return True
