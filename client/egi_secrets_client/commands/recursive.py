"""What `get`, `put`, `copy`, `delete` and `undo` do with --recursive."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from operator import attrgetter

from ..base.credentials import Options
from ..base.messages import ProblemError, UsageError, inform, quoted_names, redacted, warn
from ..base.paths import SecretPath, joined
from ..base.values import Values
from ..formats import exports, output
from ..formats.destination import destination
from ..formats.prompts import can_confirm, confirm
from ..store import import_undo
from ..store.encryption import unencrypted_keys
from ..store.folder import Folder
from ..store.import_copies import save_copies
from ..store.import_records import ImportRecord
from ..store.losses import check_numbers
from ..store.trees import Step, apply_steps, counted, plan_writes, read_tree
from ..store.undo_copies import ASK_OPERATORS_HINT, SavedCopy, UndoCopies
from .options import connect, refuse_locker

SAME_PLACE_HINT = "To copy to a VO, use --to-vo, and to copy from a VO, use --from-vo. --vo applies to both paths"


def export_folder(path: SecretPath, output_file: str | None, options: Options) -> None:
    """Write the secrets below `path` as one document. Nothing is written until all of them have been read."""
    with destination(output_file) as file:
        folder = Folder(connect(), options, read_only=True)
        _prepare(folder, path)
        secrets = _read_source(folder, path)
        exports.write(file, secrets)
    inform(f"Exported {counted(len(secrets))}")
    folder.check_nothing_left_out()


def import_folder(
    path: SecretPath, arguments: Sequence[str], options: Options, *, force: bool, dry_run: bool, allow_numbers: bool
) -> None:
    """Store the secrets of a document below `path`. `arguments` must be one @FILE or -."""
    if len(arguments) != 1 or not (arguments[0] == "-" or arguments[0].startswith("@")):
        raise UsageError("Write: fedcloud secret put --recursive FOLDER @FILE. For the top folder, write a dot")
    secrets = exports.read(arguments[0][1:])
    if mixed := [name for name, secret in secrets.items() if unencrypted_keys(secret)]:
        warn(f"These secrets have both encrypted and plain values, so they cannot be decrypted: {quoted_names(mixed)}")
    folder = Folder(connect(), options)
    _prepare(folder, path)
    steps = plan_writes(folder, path, secrets)
    if not allow_numbers:
        check_numbers((step.before, step.after) for step in steps)
    _write("Imported", folder, path, steps, force=force, dry_run=dry_run)


def copy_folder(
    origin: Folder, source: SecretPath, folder: Folder, target: SecretPath, *, force: bool, dry_run: bool
) -> None:
    """Copy the secrets below `source` in the folder `origin` to `target` in `folder`."""
    if origin.full_path(source) == folder.full_path(target):
        raise ProblemError(f"Nothing was copied: SOURCE and TARGET are the same folder. {SAME_PLACE_HINT}")
    _prepare(origin, source)
    _prepare(folder, target)
    secrets, inside = _read_source(origin, source), f"{origin.full_path(source)}/"
    exports.check_relative_paths(secrets)
    # The source must not change, because a repeated command would then give another result.
    if any(folder.full_path(joined(target, name)).startswith(inside) for name in secrets):
        raise ProblemError("Nothing was copied, because copies would be written inside SOURCE. Choose another TARGET")
    _write("Copied", folder, target, plan_writes(folder, target, secrets), force=force, dry_run=dry_run)
    origin.check_nothing_left_out()


def delete_folder(path: SecretPath, options: Options, *, force: bool, dry_run: bool) -> None:
    """Delete the secrets below `path`."""
    folder = Folder(connect(), options)
    _prepare(folder, path)
    copies = UndoCopies(folder)
    steps = [Step(joined(path, name), secret, None) for name, secret in read_tree(folder, path).items()]
    _preview(folder, path, steps, dry_run=dry_run)
    gaps = _gaps(save_copies(folder, copies, steps, dry_run=True))
    if steps:
        inform(f"`undo --recursive` cannot restore {gaps}" if gaps else "`undo --recursive` can revert this deletion")
        if not force and not can_confirm():
            raise ProblemError(f"Nothing was deleted. To delete {counted(len(steps))} without a terminal, add --force")
        if not force and not dry_run and not confirm(f"Delete {counted(len(steps))} in {redacted(path)!r}?"):
            raise ProblemError("Nothing was deleted")
    if not dry_run:
        saved = save_copies(folder, copies, steps)
        if _gaps(saved) != gaps:
            _accept_gaps(saved, force=force)
        steps = _apply_as_import(folder, path, copies, steps, saved)
    _report(f"Deleted {counted(sum(step.is_due for step in steps))}", steps, dry_run=dry_run)
    folder.check_nothing_left_out()


def undo_folder(folder: Folder, path: SecretPath, copies: UndoCopies, *, force: bool, dry_run: bool) -> None:
    """Revert the last import, copy or deletion of the folder `path`."""
    _expect_many_requests(folder)
    which, reversals = import_undo.plan_undo(folder, path, copies, force=force)
    steps = [reversal.step for reversal in reversals]
    _preview(folder, path, steps, dry_run=dry_run)
    if dry_run or not force:
        _accept_gaps(save_copies(folder, copies, steps, dry_run=True), force=force)
    if dry_run:
        inform(f"The command would undo {which}")
    else:
        due = sum(step.is_due for step in steps)
        if due and not force and can_confirm() and not confirm(f"Undo {which}, and change {counted(due)}?"):
            raise ProblemError("Nothing was changed")
        saved = save_copies(folder, copies, steps)
        _accept_gaps(saved, force=force)
        steps = import_undo.apply_undo(folder, copies, reversals, saved)
    counts = Counter(step.outcome for step in steps)
    result = (
        f"{counts['deleted']} deleted, {counts['new'] + counts['replaced']} restored, {counts['unchanged']} already undone"
    )
    _report(f"Undid {which}: {result}", steps, dry_run=dry_run)


def _read_source(folder: Folder, path: SecretPath) -> dict[str, Values]:
    if not (secrets := read_tree(folder, path)):
        folder.check_nothing_left_out()
        raise ProblemError(f"No secrets found in {redacted(path)!r}")
    if folder.is_listed_as(path, "secret"):
        warn(f"The secret {redacted(path)} is not included, only the folder of the same name")
    return secrets


def _write(action: str, folder: Folder, top: SecretPath, steps: list[Step], *, force: bool, dry_run: bool) -> None:
    """Write secrets below `top`. Those that are already stored are skipped, so an interrupted command can be repeated."""
    copies = UndoCopies(folder)
    _preview(folder, top, steps, dry_run=dry_run)
    if (replaced := [step.path for step in steps if step.outcome == "replaced"]) and not force:
        raise ProblemError(
            f"Nothing was written, because the target has {counted(len(replaced))} with other values: "
            f"{quoted_names(replaced)}. To replace them, add --force"
            + f". That cannot be undone: {copies.why_off}"
            * bool(copies.why_off)
        )
    saved = save_copies(folder, copies, steps, dry_run=dry_run)
    _accept_gaps({path: saved[path] for path in replaced} if copies.why_off else saved, force=True)
    if not dry_run:
        steps = _apply_as_import(folder, top, copies, steps, saved)
    counts = Counter(step.outcome for step in steps)
    result = f"{counts['new']} new, {counts['replaced']} replaced, {counts['unchanged']} unchanged"
    _report(f"{action} {counted(len(steps))}: {result}", steps, dry_run=dry_run)


def _apply_as_import(
    folder: Folder, top: SecretPath, copies: UndoCopies, steps: Sequence[Step], saved: Mapping[str, SavedCopy]
) -> list[Step]:
    record = ImportRecord(folder, top, copies, steps)
    results = apply_steps(folder, copies, steps, record.begin(saved))
    if not any(step.why_kept for step in results):
        record.finish()
    return results


def _gaps(saved: Mapping[str, SavedCopy]) -> str:
    """Name the secrets that have no undo copy, and say why. The result is empty if all have one."""
    problems = {path: copy.problem for path, copy in saved.items() if copy.problem}
    reasons = "; ".join(dict.fromkeys(problems.values()))
    return reasons and f"{counted(len(problems))} ({quoted_names([*problems])}): {reasons}"


def _accept_gaps(saved: Mapping[str, SavedCopy], *, force: bool) -> None:
    if gaps := _gaps(saved):
        if not force:
            raise ProblemError(f"Nothing was changed. To continue without undo, add --force. There is no copy of {gaps}")
        warn(f"This change cannot be undone for {gaps}")


def _preview(folder: Folder, top: SecretPath, steps: Sequence[Step], *, dry_run: bool) -> None:
    """In a dry run, list what would happen to each secret, and fail if the first write would be denied."""
    if dry_run:
        with destination() as file:
            output.write_lines(file, (f"{step.outcome:9}  {step.path}" for step in sorted(steps, key=attrgetter("path"))))
        if due := [step for step in steps if step.is_due]:
            folder.check_write_access(top, only_deletes=not any(step.after for step in due))


def _report(summary: str, steps: Sequence[Step], *, dry_run: bool) -> None:
    """Print the result, and fail if a secret was kept or lost."""
    if dry_run:
        counts = ", ".join(
            f"{number} {outcome}" for outcome, number in sorted(Counter(step.outcome for step in steps).items())
        )
        summary = f"Nothing was changed. The dry run has found: {counts or 'no secrets'}"
    inform(summary)
    if kept := [step for step in steps if step.why_kept]:
        for step in kept:
            warn(f"{redacted(step.path)!r} is {step.outcome}, because {step.why_kept}")
        advice = f". {ASK_OPERATORS_HINT}" * any(step.outcome == "lost" for step in kept)
        raise ProblemError(f"The result is incomplete. Check the {counted(len(kept))} above{advice}")


def _prepare(folder: Folder, path: SecretPath) -> None:
    _expect_many_requests(folder)
    folder.check_name(path)


def _expect_many_requests(folder: Folder) -> None:
    refuse_locker(folder, "--recursive")
    folder.expect_many_requests()
