"""The subcommands `get` and `list`.

Both validate their input before sending a request, so that a mistake does not waste a locker's last use.
"""

from __future__ import annotations

from typing import IO

import click

from ..base import values
from ..base.messages import ProblemError, UsageError, inform, redacted, warn
from ..base.paths import TOP, SecretPath, parse_path
from ..base.settings import setting
from ..formats import output, variables
from ..formats.destination import destination
from ..store import encryption
from ..store.folder import Folder
from .options import complete_path, connect, decrypt_options, folder_options, format_option, passphrase_of


@click.command()
@click.argument("typed", required=False, metavar="[PATH]", shell_complete=complete_path)
@click.argument("key", required=False)
@click.option("--recursive", "-r", is_flag=True, help="Export the folder PATH as one JSON document. Default: all secrets")
@format_option("env", "references")
@click.option("--no-prefix", is_flag=True, help="With -f env: name each variable like its key. Only in your personal folder")
@decrypt_options
@click.option("--binary-file", "-b", is_flag=True, help="Decode the value of KEY from base64")
@click.option(
    "--output-file",
    "-o",
    type=click.Path(readable=False),
    metavar="FILE",
    help="Write to this file, or with - to standard output. A new file is readable only by you",
)
@folder_options
def get(
    *,
    typed: str | None,
    key: str | None,
    recursive: bool,
    output_format: str,
    no_prefix: bool,
    decrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    output_file: str | None,
    **options: str | None,
) -> None:
    """Print a secret, or only the value of a key.

    -f env prints variables for a shell. -f references prints a file for `run --env-file`, without any value.
    """
    _check_options(key, output_format, no_prefix=no_prefix, binary=binary_file)
    if recursive:
        from .recursive import export_folder

        if (
            {key, decrypt_key, passphrase_file} != {None}
            or ask_passphrase
            or binary_file
            or output_format not in ("text", "json")
        ):
            raise UsageError(
                "--recursive exports whole secrets as JSON, as they are stored. Omit KEY, -f, -b and the passphrase"
            )
        export_folder(TOP if typed is None else parse_path(typed, "folder"), output_file, options)
        return
    if typed is None:
        raise click.MissingParameter(param_hint="'PATH'", param_type="argument")
    path = parse_path(typed, may_leave=output_format != "references")
    passphrase = passphrase_of(decrypt_key, passphrase_file, ask=ask_passphrase)
    with destination(output_file) as file:
        folder = Folder(connect(), options, read_only=True)
        folder.check_name(path)
        if no_prefix and not folder.is_personal(path):
            raise UsageError(variables.NOT_PERSONAL)
        if output_format == "references":
            _write_variables(file, _references(folder, path, key))
            return
        stored = folder.read(path, ". For one key, write a space for the colon: get PATH KEY" * (":" in path))
        if output_format == "env":
            secret = encryption.in_clear(stored, passphrase, path)
        else:
            secret = _decrypted_if_possible(stored, passphrase, path, key, is_shown=file.isatty() and not binary_file)
        if key and key not in secret:
            raise ProblemError(f"{redacted(key)} not found in {redacted(path)}")
        if output_format == "env":
            selected = {key: secret[key]} if key else secret
            _write_variables(file, variables.assignments(variables.Place(folder.vo, path), selected, no_prefix=no_prefix))
        elif key:
            file.write(output.as_bytes(secret[key], f"{key} in {redacted(path)}", binary=binary_file))
        else:
            output.write_values(file, secret, output_format)


def _check_options(key: str | None, output_format: str, *, no_prefix: bool, binary: bool) -> None:
    if key == "":
        raise UsageError("KEY is empty. For all keys, omit it")
    if output_format in ("env", "references") and binary:
        raise UsageError(f"A variable cannot hold a binary file. Omit either -b or -f {output_format}")
    if output_format != "env" and no_prefix:
        raise UsageError("--no-prefix works only with -f env")


def _references(folder: Folder, path: SecretPath, key: str | None) -> str:
    if folder.login.is_locker:
        raise UsageError("-f references does not work in a locker. Unset FEDCLOUD_LOCKER_TOKEN")
    keys = [name for name in folder.read(path) if name != setting("vault_salt") and key in (None, name)]
    if not keys:
        raise ProblemError(f"{redacted(key or 'A key')} not found in {redacted(path)}")
    return variables.references(variables.Place(folder.vo, path), keys)


def _decrypted_if_possible(
    secret: values.Values, passphrase: str | None, path: str, key: str | None, *, is_shown: bool
) -> values.Values:
    if passphrase:
        return encryption.decrypted(secret, passphrase, path)
    if encryption.is_encrypted(secret):
        problem = f"{redacted(path)} is encrypted. To decrypt it, add --ask-passphrase or --passphrase-file"
        if key and encryption.is_ciphertext(secret.get(key)) and not is_shown:
            raise ProblemError(problem)  # a file or a program would take the ciphertext for the value
        warn(f"This is the ciphertext, because {problem}")
    return secret


def _write_variables(file: IO[bytes], assignments: str) -> None:
    lines = assignments.split("\n")[:-1]
    if file.isatty() and any(output.harmless(line) != line for line in lines):
        warn("Control characters are shown escaped. For the exact values, use -o or a pipe")
    output.write_lines(file, lines)


@click.command("list")
@click.argument("typed", required=False, metavar="[PATH]", shell_complete=complete_path)
@click.option("--recursive", "-r", is_flag=True, help="Include subfolders. In a locker, each folder costs one use")
@folder_options
def list_(*, typed: str | None, recursive: bool, **options: str | None) -> None:
    """List the secrets and folders in a folder."""
    path = TOP if typed is None else parse_path(typed, "folder" if recursive else "listing")
    with destination() as file:
        folder = Folder(connect(), options, read_only=True)
        folder.check_name(path)
        names = folder.walk(path) if recursive else folder.names(path)
        older = folder.older_paths(path) if recursive else []
        if not (names or older or folder.left_out):
            raise ProblemError(f"No secrets found in {redacted(path)}" if typed else "No secrets found")
        output.write_lines(file, [*names, *older])
    if older:
        inform("Paths that begin with ../../ are in the folder of older clients. You can pass them to `get` and `delete`")
    folder.check_nothing_left_out()
