"""`put`, `patch`, `delete`, `copy` and `undo`. Each checks its input before the first request."""

from __future__ import annotations

import os
from contextlib import suppress

import click

from ..base.credentials import Options
from ..base.messages import ProblemError, UsageError, moment, tell, warn
from ..base.settings import setting
from ..base.values import Values
from ..formats.output import shown_key
from ..store import changes, encryption
from ..store.folder import DeniedError, Folder, check_path, looks_like_value
from ..store.undo_copies import fingerprint, load_copy, undo_is_on
from .options import connect, folder_options, passphrase_of, together

value_options = together(
    click.argument("path"),
    click.argument("words", nargs=-1, metavar="[KEY=VALUE]..."),
    click.option("--ask", multiple=True, metavar="KEY", help="Read this key's value from a hidden prompt; can be repeated"),
    click.option("--encrypt-key", "-e", metavar="PASSPHRASE", help="Encrypt the values on this machine"),
    click.option("--ask-passphrase", is_flag=True, help="Encrypt the values with a passphrase from a hidden prompt"),
    click.option("--binary-file", "-b", is_flag=True, help="Store KEY=@FILE and KEY=- as base64"),
    click.option("--force", is_flag=True, help="Write even if standard input or FEDCLOUD_LOCKER_TOKEN is empty"),
)


def _check_for_slip(folder: Folder, path: str, options: Options, *, empty_input: bool = False) -> None:
    """Protect an existing secret if it looks as if an earlier command of a script has failed."""
    is_own_folder = not folder.login.is_locker and not folder.vo
    if is_own_folder and os.environ.get("FEDCLOUD_LOCKER_TOKEN") == "" and options.get("locker_token") is None:
        sign = "FEDCLOUD_LOCKER_TOKEN is empty, so this command uses your own folder and no locker"
    elif empty_input:
        sign = "Standard input is empty, so the value is empty"
    else:
        return
    if not folder.login.is_locker and folder.kind_of(path) == "secret":  # in a locker, the check would be a use
        raise ProblemError(f"{sign}. The existing secret was not changed. If you want to change it, add --force")
    warn(sign)


def _refuse_locker(folder: Folder, command: str) -> None:
    if folder.login.is_locker:
        raise UsageError(f"`{command}` does not work in a locker, because it would spend several uses. Use `get` and `put`")


@click.command()
@value_options
@folder_options
def put(
    *,
    path: str,
    words: tuple[str, ...],
    ask: tuple[str, ...],
    encrypt_key: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    force: bool,
    **options: str | None,
) -> None:
    """Store a secret, replacing all keys of an existing secret.

    \b
    KEY=VALUE    one value
    KEY=@FILE    the content of a file as one value
    KEY=-        standard input as one value (use this if it begins with @)
    @FILE        all values of a JSON, YAML or .env file
    -            all values from standard input, in the same formats
    """
    from ..formats import reading

    check_path(path)
    new = reading.read(words, ask, binary=binary_file)
    empty_input = reading.has_empty_input(words, new)
    if passphrase := passphrase_of(encrypt_key, ask=ask_passphrase, is_new=True):
        new = encryption.encrypted(new, passphrase)
    elif passphrase is not None:
        warn("The passphrase is empty, so the values are not encrypted")
    if not force:
        encryption.check_not_mixed(new)
    folder = Folder(connect(), options)
    folder.warn_of_full_path(path)
    if not force:
        _check_for_slip(folder, path, options, empty_input=empty_input)
    old = changes.overwrite(folder, path, new) or {}
    if dropped := sorted(old.keys() - new.keys() - {setting("vault_salt")}):
        warn(f"`put` replaces the whole secret, and has dropped {', '.join(map(repr, dropped))}. See `undo` and `patch`")
    if encryption.is_encrypted(old) and not encryption.is_encrypted(new):
        warn("The old secret was encrypted, and the new one is not")
    if looks_like_value(path):
        warn("The first argument has `=`, but is the path of the secret, and no value. If that is a mistake, delete it")


@click.command()
@value_options
@click.option("--remove", multiple=True, metavar="KEY", help="Remove this key; can be repeated")
@folder_options
def patch(
    *,
    path: str,
    words: tuple[str, ...],
    ask: tuple[str, ...],
    remove: tuple[str, ...],
    encrypt_key: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    force: bool,
    **options: str | None,
) -> None:
    """Change, add or remove single keys, and keep the others.

    Give the values as for `put`. To set a value in an encrypted secret, give its passphrase.
    """
    from ..formats import reading

    check_path(path)
    if looks_like_value(path):
        raise UsageError(
            "The path is missing. Write: fedcloud secret patch PATH KEY=VALUE. For a path with `=`, write ./PATH"
        )
    new = {} if remove and not words and not ask else reading.read(words, ask, binary=binary_file)
    if both := new.keys() & set(remove):
        raise UsageError(f"The key {min(both)!r} is both set and removed")
    if setting("vault_salt") in (*new, *remove):
        raise ProblemError(f"{setting('vault_salt')} cannot be changed, because the secret could then not be decrypted")
    passphrase = passphrase_of(encrypt_key, ask=ask_passphrase)
    folder = Folder(connect(), options)
    _refuse_locker(folder, "patch")
    folder.warn_of_full_path(path)
    if not force:
        _check_for_slip(folder, path, options, empty_input=reading.has_empty_input(words, new))
    if (current := folder.find(path)) is None:
        raise ProblemError(f"{path}: there is no such secret. Create it with `put`")
    for key in sorted(set(remove) - current.keys()):
        warn(f"{path} has no key {shown_key(key)}")

    def patched(stored: Values) -> Values:
        rest = {key: value for key, value in stored.items() if key not in remove}
        if not new and not rest.keys() - {setting("vault_salt")}:
            raise ProblemError(f"{path} would have no key left. To remove the whole secret, use `delete`")
        return rest | encryption.matching(stored, new, passphrase, path)

    changes.update(folder, path, current, patched)


@click.command()
@click.argument("path")
@click.option("--force", is_flag=True, help="Delete even if FEDCLOUD_LOCKER_TOKEN is empty")
@folder_options
def delete(*, path: str, force: bool, **options: str | None) -> None:
    """Delete a secret."""
    check_path(path)
    folder, kind = Folder(connect(), options), "secret"
    folder.warn_of_full_path(path)
    if not force:
        _check_for_slip(folder, path, options)
    if not folder.login.is_locker:  # the server's answer is the same in each case, and a check would be a use
        with suppress(DeniedError):
            kind = folder.kind_of(path)
    changes.overwrite(folder, path, None)
    if kind == "folder":
        warn(f"Nothing was deleted: {path} is a folder. Delete each of its secrets, which `list --recursive` shows")
    elif kind == "nothing":
        warn(f"Nothing was deleted: there is no secret {path}")


@click.command()
@click.argument("source")
@click.argument("target")
@click.option("--from-vo", metavar="VO", help="Read SOURCE from the folder of this VO")
@click.option("--to-vo", metavar="VO", help="Write TARGET to the folder of this VO")
@click.option("--force", is_flag=True, help="Replace a secret that exists at TARGET")
@folder_options
def copy(*, source: str, target: str, from_vo: str | None, to_vo: str | None, force: bool, **options: str | None) -> None:
    """Copy a secret to another path.

    An encrypted secret stays encrypted with the same passphrase.
    """
    check_path(source)
    check_path(target)
    if target.endswith("/"):
        raise UsageError("TARGET ends with a slash. Give the whole path of the new secret")
    from_vo, to_vo = (options["vo"] if vo is None else vo for vo in (from_vo, to_vo))
    service = connect()
    origin = Folder(service, options | {"vo": from_vo})
    folder = origin if to_vo == from_vo else Folder(service, options | {"vo": to_vo})
    _refuse_locker(folder, "copy")
    origin.warn_of_full_path(source)
    folder.warn_of_full_path(target)
    if force:
        changes.overwrite(folder, target, origin.read(source))
    elif folder.kind_of(target) == "secret":
        raise ProblemError(f"{target} exists. To replace it, add --force")
    else:
        changes.exchange(folder, target, None, origin.read(source))


@click.command()
@click.argument("path")
@click.option("--force", is_flag=True, help="Undo even if the secret has changed again since your change")
@folder_options
def undo(*, path: str, force: bool, **options: str | None) -> None:
    """Undo your last change to a secret.

    This works only on the machine where you made the change, and only while the cached token from `fedcloud secret login`
    is valid. A second `undo` reverses the first.
    """
    check_path(path)
    folder, restore = Folder(connect(), options), "The operators of the service can restore a secret from a backup"
    if not undo_is_on(folder.login):
        raise ProblemError(
            f"Undo is off. It needs the login of `fedcloud secret login`, no other token, and no FEDCLOUD_UNDO=0. {restore}"
        )
    if not force:
        _check_for_slip(folder, path, options)
    current = folder.find(path)  # first, so that a revoked login sends nothing to its locker
    if not (saved := load_copy(folder.login, folder.full_path(path))):
        raise ProblemError(f"This machine has no undo copy of the last change of {path}. {restore}")
    when = f"your change of {moment(saved.time)}"
    if current == saved.before:
        tell(f"{path} is already as it was before {when}")
        return
    if fingerprint(current) != saved.after and not force:
        raise ProblemError(f"{path} was changed again after {when}. To overwrite that later change, add --force")
    changes.exchange(folder, path, current, saved.before, is_undo=True)
    tell(
        f"Deleted {path}, which did not exist before {when}"
        if saved.before is None
        else f"Restored {path} as it was before {when}"
    )
