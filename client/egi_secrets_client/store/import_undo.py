"""Plans and applies `undo --recursive`, which reverts the last import, copy or deletion of a folder."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import NamedTuple

from ..base.messages import ProblemError, format_time, quoted_names, redacted, warn
from ..base.paths import TOP, SecretPath, joined
from ..base.values import Values
from .folder import Folder
from .import_records import changes_of, has_failed_attempt, recorded_imports
from .trees import Step, apply_steps
from .undo_copies import SavedCopy, UndoCopies, fingerprint
from .undo_journal import Change, Import, Journal, record


class Reversal(NamedTuple):
    """The step that reverts one change of an import. `has_happened` is false if that change is known to have failed."""

    step: Step
    journal: Journal
    change: Change
    has_happened: bool


def plan_reversal(
    path: SecretPath, current: Values | None, copies: UndoCopies, journal: Journal, change: Change
) -> Reversal:
    """Compare a secret that an import has changed with its copy."""
    if not (copy := copies.load(journal, change)):
        return Reversal(Step(path, current, None, "it has no undo copy"), journal, change, has_happened=True)
    # A secret is reverted only once. If it has the imported values again, somebody has stored them on purpose.
    is_changed = current != copy.before and (fingerprint(current) != copy.after or journal.has(reverted=change.copy))
    step = Step(path, current, copy.before, "it has changed since" * is_changed)
    return Reversal(step, journal, change, has_happened=not change.pending or current != copy.before)


def plan_undo(folder: Folder, top: SecretPath, copies: UndoCopies, *, force: bool) -> tuple[str, list[Reversal]]:
    """Return a description of the last import into `top` that has changed something, and the steps that revert it.

    If a later import has changed nothing, this needs `force`, because the user probably means the later one.
    """
    is_last = not has_failed_attempt(folder, top, copies)
    for run in _imports_into(folder, top, copies):
        changes = {
            joined(top, path.removeprefix(run.folder)): entry for path, entry in sorted(changes_of(copies, run).items())
        }
        # Read the secrets first: if the login was revoked, this fails before any request to the locker.
        current = folder.find_all([*changes], "Checking")
        reversals = [plan_reversal(path, current[path], copies, *entry) for path, entry in changes.items()]
        if any(reversal.has_happened for reversal in reversals):
            which = f"your change of the folder {redacted(top)!r} of {format_time(run.time)}"
            if is_last or force:
                return which, reversals
            raise ProblemError(
                "Nothing was changed, because your last command for this folder has written nothing, or has no undo copies. "
                f"The one before it is {which}. To undo that one, add --force"
            )
        is_last = False
    raise ProblemError(f"Your commands for {redacted(top)!r} have written nothing, or this machine has no undo copies")


def _imports_into(folder: Folder, top: SecretPath, copies: UndoCopies) -> list[Import]:
    """Return the imports into exactly this folder. Name later imports above or below it, which the user may mean."""
    imports, target = recorded_imports(copies), folder.full_path(top)
    runs = [run for run in imports if run.folder == target]
    others = {
        posixpath.relpath(f"/{run.folder}", f"/{folder.full_path(TOP)}")
        for run in imports
        if posixpath.commonpath([run.folder, target]) in (run.folder, target) and (not runs or run.time > runs[0].time)
    }
    if not runs:
        advice = f"It has one for {quoted_names(sorted(others))}" if others else "For a single secret, omit --recursive"
        raise ProblemError(f"This machine has no record of a change of the folder {redacted(top)!r}. {advice}")
    if others:
        warn(f"This command does not undo your later change of the folder {quoted_names(sorted(others))}")
    return runs


def apply_undo(folder: Folder, copies: UndoCopies, reversals: list[Reversal], saved: Mapping[str, SavedCopy]) -> list[Step]:
    """Carry out an undo, and record which secrets it has reverted. Return the result of every step."""
    for each in reversals:
        if each.change.pending and each.has_happened:  # after the undo, it would look like a write that has failed
            record(each.journal, confirm=each.change.time)
    by_path = {each.step.path: each for each in reversals}

    def record_result(step: Step) -> None:
        _, journal, change, _ = by_path[step.path]
        if not step.why_kept and not journal.has(reverted=change.copy):
            record(journal, reverted=change.copy)

    return apply_steps(folder, copies, [each.step for each in reversals], saved, record_result)
