"""The subcommands `put`, `patch`, `delete` and `copy`. They validate their input before sending any request."""

from __future__ import annotations

from contextlib import suppress

import click

from ..base.credentials import Options
from ..base.messages import ProblemError, UsageError, inform, is_at_terminal, quoted_names, redacted
from ..base.paths import SecretPath, parse_path
from ..base.settings import setting
from ..base.values import Values
from ..formats import reading
from ..formats.exports import is_export
from ..formats.prompts import can_confirm, confirm
from ..store import encryption
from ..store.changes import Writer
from ..store.folder import DeniedError, Folder, check_same_user
from ..store.import_records import record_attempt
from ..store.losses import check_losses, check_numbers, dropped_keys, warn_of_old_values
from .options import (
    check_dry_run,
    complete_path,
    connect,
    dry_run_option,
    folder_options,
    passphrase_of,
    passphrase_options,
    refuse_locker,
    together,
)


def _complete_value(context: click.Context, _: click.Parameter, typed: str) -> list[str]:
    from .completion import files_after_at

    return files_after_at([*(context.params.get("arguments") or [""])][-1], typed)


value_options = together(
    click.argument("typed", metavar="PATH", shell_complete=complete_path),
    click.argument("arguments", nargs=-1, metavar="[KEY=VALUE]...", shell_complete=_complete_value),
    click.option("--ask", multiple=True, metavar="KEY", help="Read this key's value from a hidden prompt; can be repeated"),
    click.option("--generate", multiple=True, metavar="KEY", help="Give this key a random password; can be repeated"),
    click.option("--encrypt-key", "-e", metavar="PASSPHRASE", help="Encrypt the values. Safer: --passphrase-file"),
    passphrase_options,
    click.option("--binary-file", "-b", is_flag=True, help="Store KEY=@FILE and KEY=- as base64"),
    click.option("--allow-numbers", is_flag=True, help="Store long numbers, although the audit log shows them"),
    click.option(
        "--force",
        is_flag=True,
        help="Write even if that drops keys, stores empty values or references, or removes the encryption",
    ),
)


def _begin(typed: str, vo: str | None, *, recursive: bool, dry_run: bool) -> None:
    """Start a command that can change a folder. Call this before anything else can fail."""
    check_dry_run(dry_run=dry_run, recursive=recursive)
    if recursive and not dry_run:
        record_attempt(vo or "", typed)


def _open(path: SecretPath, options: Options) -> Folder:
    folder = Folder(connect(), options)
    folder.check_name(path)
    return folder


def _is_document(argument: str) -> bool:
    return argument == "-" or argument.startswith("@")


def _named_keys(arguments: tuple[str, ...], ask: tuple[str, ...]) -> set[str]:
    return {*ask, *(argument.partition("=")[0] for argument in arguments if not _is_document(argument))}


def _check_not_export(new: Values, old: Values | None) -> None:
    if is_export(new) and not is_export(old or {}):
        raise ProblemError("The input is an exported folder. To import it, write: put --recursive FOLDER @FILE")


@click.command()
@value_options
@click.option("--recursive", "-r", is_flag=True, help="Import a document from `get --recursive` into the folder PATH")
@dry_run_option
@folder_options
def put(
    *,
    typed: str,
    arguments: tuple[str, ...],
    ask: tuple[str, ...],
    generate: tuple[str, ...],
    encrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    allow_numbers: bool,
    force: bool,
    recursive: bool,
    dry_run: bool,
    **options: str | None,
) -> None:
    """Store a secret, or replace it.

    \b
    KEY=VALUE    one value
    KEY=@FILE    the content of a file as one value
    KEY=-        standard input as one value (use this if it begins with @)
    @FILE        all values of a JSON, YAML or .env file
    -            all values from standard input, in the same formats

    Dropping a key needs --force, unless the values come from @FILE or -. At a terminal, `put` then asks if it has no
    undo copy. To keep the other keys, use `patch`.

    With --recursive, give one @FILE or -. Existing secrets with other values are then replaced only with --force.

    A secret is limited to 1 MiB and 500 keys, and a binary file to 750 kB. --generate uses 32 letters and digits.
    A new number of four or more digits needs --allow-numbers, unless its key names a port, an ID, a size or a time.

    With FEDCLOUD_UNDO=required, the secret is changed only if `undo` can restore it.
    """
    _begin(typed, options["vo"], recursive=recursive, dry_run=dry_run)
    if recursive:
        from .recursive import import_folder

        if ask or generate or {encrypt_key, passphrase_file} != {None} or ask_passphrase or binary_file:
            raise UsageError(
                "--recursive stores the values as they are in the document. Omit --ask, --generate, -b and the passphrase"
            )
        import_folder(
            parse_path(typed, "folder"), arguments, options, force=force, dry_run=dry_run, allow_numbers=allow_numbers
        )
        return
    path = parse_path(typed)
    new = reading.read(arguments, ask, generate, binary=binary_file, force=force)
    passphrase = passphrase_of(encrypt_key, passphrase_file, ask=ask_passphrase, is_new=True)
    stored = encryption.encrypted(new, passphrase) if passphrase else new
    if not force:
        encryption.check_not_mixed(stored)
    folder = _open(path, options)
    writer = Writer(folder, path)
    old = writer.read()
    _check_not_export(new, old)
    if not force:
        check_losses(old or {}, new, passphrase, _named_keys(arguments, ask), may_drop=any(map(_is_document, arguments)))
    if not allow_numbers:
        check_numbers([(old, stored)])

    def ask_before_dropping() -> None:
        is_job = options["role"] is not None or folder.login.is_orchestrator
        if force or is_job or not (can_confirm() and is_at_terminal()):  # EGI's guide deletes a key in this way
            return
        dropped = dropped_keys(old or {}, new, passphrase)
        if dropped and not confirm(f"This drops {quoted_names(dropped)}, and cannot be undone. Continue?"):
            raise ProblemError("Nothing was changed. To keep the other keys, use `patch`")

    writer.overwrite(stored, ask_before_dropping)
    warn_of_old_values(old or {}, new)


@click.command()
@value_options
@click.option("--remove", multiple=True, metavar="KEY", help="Remove this key; can be repeated")
@folder_options
def patch(
    *,
    typed: str,
    arguments: tuple[str, ...],
    ask: tuple[str, ...],
    generate: tuple[str, ...],
    remove: tuple[str, ...],
    encrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    allow_numbers: bool,
    force: bool,
    **options: str | None,
) -> None:
    """Change, add or remove single keys, and keep the others.

    Give the values as for `put`. To set a value in an encrypted secret, give its passphrase.
    """
    path = parse_path(typed)
    only_removes = remove and not (arguments or ask or generate)
    new = {} if only_removes else reading.read(arguments, ask, generate, binary=binary_file, force=force)
    if both := new.keys() & set(remove):
        raise UsageError(f"The key {min(both)!r} is both set and removed")
    if (salt := setting("vault_salt")) in (*new, *remove):
        raise ProblemError(f"{salt} cannot be changed, because the secret could then not be decrypted")
    passphrase = passphrase_of(encrypt_key, passphrase_file, ask=ask_passphrase)
    folder = _open(path, options)
    refuse_locker(folder, "patch")
    current = folder.read(path, ". Create it with `put`")
    _check_not_export(new, current)
    if missing := sorted(set(remove) - current.keys()):
        if "" in missing:
            raise UsageError("The key after --remove is empty")
        inform(f"{redacted(path)} has no key {quoted_names(missing)}")

    def patched(stored: Values) -> Values:
        rest = {key: value for key, value in stored.items() if key not in remove}
        if not new and not rest.keys() - {salt}:
            raise ProblemError(f"{redacted(path)} would have no key left. To remove the whole secret, use `delete`")
        changed = encryption.encrypted_like(stored, new, passphrase, path)
        if new and not force:
            replaced = {key: stored[key] for key in (*new, salt) if key in stored}
            check_losses(replaced, new, passphrase, _named_keys(arguments, ask), may_drop=False)
        if not allow_numbers:
            check_numbers([(stored, changed)])
        return rest | changed

    Writer(folder, path).update(current, patched)
    if new:
        old = encryption.in_clear(current, passphrase, path)
        warn_of_old_values(old, {key: value for key, value in old.items() if key not in remove} | new)


@click.command()
@click.argument("typed", metavar="PATH", shell_complete=complete_path)
@click.option("--recursive", "-r", is_flag=True, help="Delete all secrets below the folder PATH. Write . for the top folder")
@click.option("--force", is_flag=True, help="With --recursive: do not ask. This is required without a terminal")
@dry_run_option
@folder_options
def delete(*, typed: str, recursive: bool, force: bool, dry_run: bool, **options: str | None) -> None:
    """Delete a secret or a folder."""
    _begin(typed, options["vo"], recursive=recursive, dry_run=dry_run)
    if recursive:
        from .recursive import delete_folder

        delete_folder(parse_path(typed, "folder", may_leave=False), options, force=force, dry_run=dry_run)
        return
    path = parse_path(typed)
    # The response to DELETE does not say what was there.
    folder, kind = _open(path, options), "secret"
    if folder.can_spare_requests:
        with suppress(DeniedError):
            kind = folder.kind_of(path)
    if kind == "folder":
        raise ProblemError(f"Nothing was deleted: {redacted(path)} is a folder. To delete its secrets, add --recursive")
    Writer(folder, path).overwrite(None)
    if kind == "nothing":
        inform(f"Nothing was deleted: there is no secret {redacted(path)}")


@click.command()
@click.argument("typed_source", metavar="SOURCE", shell_complete=complete_path)
@click.argument("typed_target", metavar="TARGET", shell_complete=complete_path)
@click.option("--recursive", "-r", is_flag=True, help="Copy all secrets below the folder SOURCE. Write . for the top folder")
@click.option("--from-vo", metavar="VO", help="Read SOURCE from the folder of this VO")
@click.option("--to-vo", metavar="VO", help="Write TARGET to the folder of this VO")
@click.option("--force", is_flag=True, help="Replace a secret that exists at TARGET")
@dry_run_option
@folder_options
def copy(
    *,
    typed_source: str,
    typed_target: str,
    recursive: bool,
    from_vo: str | None,
    to_vo: str | None,
    force: bool,
    dry_run: bool,
    **options: str | None,
) -> None:
    """Copy a secret or a folder to another path.

    An encrypted secret stays encrypted with the same passphrase.
    """
    from_vo, to_vo = (options["vo"] if vo is None else vo for vo in (from_vo, to_vo))
    _begin(typed_target, to_vo, recursive=recursive, dry_run=dry_run)
    from .recursive import SAME_PLACE_HINT, copy_folder

    source, target = (parse_path(typed, "folder" if recursive else "secret") for typed in (typed_source, typed_target))
    service = connect()
    origin = Folder(service, options | {"vo": from_vo}, read_only=to_vo != from_vo)
    folder = origin if to_vo == from_vo else Folder(service, options | {"vo": to_vo})
    refuse_locker(folder, "copy")
    check_same_user(origin, folder)
    if recursive:
        copy_folder(origin, source, folder, target, force=force, dry_run=dry_run)
        return
    origin.check_name(source)
    folder.check_name(target)
    if origin.full_path(source) == folder.full_path(target):
        raise ProblemError(f"Nothing was copied: SOURCE and TARGET are the same secret. {SAME_PLACE_HINT}")
    values = origin.read(source, may_list=True)
    if force:
        Writer(folder, target).overwrite(values)
    elif (old := folder.find(target)) not in (None, values):
        raise ProblemError(f"{redacted(target)} exists with other values. To replace it, add --force")
    elif old is None:
        Writer(folder, target).exchange(None, values)
