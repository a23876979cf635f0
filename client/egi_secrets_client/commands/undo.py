"""The subcommand `undo`, which lists and restores the copies that are saved before a secret is changed."""

from __future__ import annotations

import re
import time

import click

from ..base.credentials import Options
from ..base.messages import ProblemError, UsageError, format_time, inform, redacted
from ..base.paths import SecretPath, parse_path
from ..base.settings import setting
from ..base.values import Values
from ..formats.destination import destination
from ..store import encryption
from ..store.changes import Writer
from ..store.folder import Folder
from ..store.undo_copies import ASK_OPERATORS_HINT, Copy, UndoCopies, fingerprint
from .options import check_dry_run, complete_path, connect, dry_run_option, folder_options

ID_LENGTH = 8  # a copy's ID is a prefix of its name, because a list position would shift with each change


@click.command()
@click.argument("typed", metavar="PATH", shell_complete=complete_path)
@click.option("--list", "only_list", is_flag=True, help="List the copies of the secret, without values, and change nothing")
@click.option("--to", "copy_id", metavar="ID", help="Restore the copy with this ID from --list")
@click.option("--force", is_flag=True, help="Undo even if the secret has changed again. With --recursive: see above")
@click.option("--recursive", "-r", is_flag=True, help="Undo your last import, copy or deletion of the folder PATH")
@dry_run_option
@folder_options
def undo(
    *, typed: str, only_list: bool, copy_id: str | None, force: bool, recursive: bool, dry_run: bool, **options: str | None
) -> None:
    """Undo your last change to a secret, or restore an older copy.

    This works only on the machine where you made the change, and only while the cached token from `fedcloud secret login`
    is valid. A second `undo` reverses the first.

    With --recursive, secrets that have changed since are kept, and a second `undo` changes nothing. --force then skips
    the question, continues without undo copies, and goes back past commands that have written nothing.

    By default (FEDCLOUD_UNDO=1), a command that cannot make an undo copy warns you and continues. With
    FEDCLOUD_UNDO=required, it changes nothing and fails. With FEDCLOUD_UNDO=0, it makes no copy.
    """
    check_dry_run(dry_run=dry_run, recursive=recursive)
    if not recursive:
        _undo_secret(parse_path(typed), options, only_list=only_list, copy_id=copy_id, force=force)
        return
    from .recursive import undo_folder

    path = parse_path(typed, "folder")
    if only_list or copy_id is not None:
        raise UsageError("--list and --to work only for a single secret. To see the paths, add --dry-run")
    folder = Folder(connect(), options)
    undo_folder(folder, path, _copies_of(folder), force=force, dry_run=dry_run)


def _copies_of(folder: Folder) -> UndoCopies:
    copies = UndoCopies(folder)
    if copies.why_off:
        raise ProblemError(f"Undo is off: {copies.why_off}. {ASK_OPERATORS_HINT}")
    return copies


def _undo_secret(path: SecretPath, options: Options, *, only_list: bool, copy_id: str | None, force: bool) -> None:
    if only_list and copy_id is not None:
        raise UsageError("Give either --list or --to")
    if copy_id is not None and not re.fullmatch(f"[0-9a-f]{{{ID_LENGTH}}}", copy_id):
        raise UsageError("--to needs the ID of a copy. Run: fedcloud secret undo --list PATH")
    folder = Folder(connect(), options, read_only=only_list)
    full_path, name, copies = folder.full_path(path), redacted(path), _copies_of(folder)
    if not copies.history(full_path):
        folder.check_name(path)
    current = folder.find(path)  # do this first: if the login was revoked, it fails before any request to the undo locker
    if not copies.history(full_path) and folder.is_listed_as(path, "folder"):
        raise ProblemError(f"{name} is a folder. To undo your last import, copy or deletion of it, use --recursive")
    if only_list:
        _print_list(name, list(copies.existing(full_path)))
        return
    saved = next(copies.existing(full_path, copy_id), None) if copy_id else copies.of_last_change(full_path, current)
    if not saved:
        which = f"of {name} with this ID" if copy_id else f"of the last change of {name}"
        has_others = any(change.copy and not journal.has_expired for journal, change in copies.history(full_path))
        advice = "To see the other copies, run `undo --list`" if has_others else ASK_OPERATORS_HINT
        raise ProblemError(f"This machine has no undo copy {which}. {advice}")
    when = f"your change of {format_time(saved.change.time)}"
    if current == saved.before:
        inform(f"{name} is already as it was before {when}")
        return
    candidates = copies.existing(full_path) if copy_id else [saved]
    if not force and not any(copy.after == fingerprint(current) or copy.before == current for copy in candidates):
        raise ProblemError(f"{name} was changed again after {when}. To overwrite that later change, add --force")
    if not copy_id:
        copies.settle(saved)
    Writer(folder, path, copies).exchange(current, saved.before, is_undo=not copy_id)
    inform(
        f"Deleted {name}, which did not exist before {when}"
        if saved.before is None
        else f"Restored {name} as it was before {when}"
    )


def _print_list(name: str, copies: list[Copy]) -> None:
    if not copies:
        raise ProblemError(f"This machine has no undo copy of {name}. {ASK_OPERATORS_HINT}")
    rows = [("ID", "Copied", "Expires", "Keys")]
    for copy in copies:
        copied = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(copy.change.time))
        rows.append((copy.change.copy[:ID_LENGTH], copied, format_time(copy.journal.usable_until), _key_names(copy.before)))
    with destination() as file:
        file.write("".join("{:8}  {:23}  {:20}  {}\n".format(*row) for row in rows).encode())


def _key_names(values: Values | None) -> str:
    if values is None:
        return "(the secret did not exist)"
    names = ", ".join(repr(redacted(key)) for key in sorted(values) if key != setting("vault_salt"))
    return f"{names} (encrypted)" if encryption.is_encrypted(values) else names
