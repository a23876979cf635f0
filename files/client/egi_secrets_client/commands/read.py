"""The subcommands `get` and `list`.

Both validate their input before sending a request, so that a mistake does not waste a locker's last use.
"""

from __future__ import annotations

import base64
from contextlib import suppress

import click

from ..base import values
from ..base.messages import ProblemError, UsageError, inform, redacted, warn
from ..formats import output
from ..formats.destination import destination
from ..formats.variables import assignments
from ..store import encryption
from ..store.folder import DeniedError, Folder, check_path
from .options import connect, decrypt_options, folder_options, format_option, passphrase_of


@click.command()
@click.argument("path")
@click.argument("key", required=False)
@format_option("env")
@decrypt_options
@click.option("--binary-file", "-b", is_flag=True, help="Decode the value of KEY from base64")
@click.option(
    "--output-file",
    "-o",
    type=click.Path(readable=False),
    metavar="FILE",
    help="Write to this file. A new file is readable only by you",
)
@folder_options
def get(
    *,
    path: str,
    key: str | None,
    output_format: str,
    decrypt_key: str | None,
    ask_passphrase: bool,
    binary_file: bool,
    output_file: str | None,
    **options: str | None,
) -> None:
    """Print a secret, or only the value of a key."""
    check_path(path)
    if output_format == "env" and binary_file:
        raise UsageError("A variable cannot hold a binary file. Omit either -b or -f env")
    passphrase = passphrase_of(decrypt_key, ask=ask_passphrase)
    with destination(output_file) as file:
        folder = Folder(connect(), options)
        folder.warn_of_full_path(path)
        secret: values.Values = folder.read(path)
        if output_format == "env":
            secret = encryption.in_clear(secret, passphrase, path)
        elif passphrase:
            secret = encryption.decrypted(secret, passphrase, path)
        elif encryption.is_encrypted(secret):
            warn(f"{redacted(path)} is encrypted, so this is its ciphertext. To decrypt it, add -d or --ask-passphrase")
        if key and key not in secret:
            raise ProblemError(f"{redacted(key)} not found in {redacted(path)}")
        if output_format == "env":
            file.write(assignments(path, {key: secret[key]} if key else secret).encode())
        elif not key:
            file.write(output.formatter(output_format)(secret).encode())
        elif binary_file:
            file.write(_decode_base64(secret[key], f"{key} in {redacted(path)}"))
        else:
            file.write(values.as_text(secret[key]).encode())


def _decode_base64(value: object, name: str) -> bytes:
    try:
        return base64.b64decode("".join(values.as_text(value).split()), validate=True)
    except ValueError:
        raise ProblemError(f"{name} is not base64, so it was not stored with -b. Omit -b, or add -d") from None


@click.command("list")
@click.argument("path", default="")
@click.option("--recursive", "-r", is_flag=True, help="Include subfolders. In a locker, each folder costs one use")
@folder_options
def list_(*, path: str, recursive: bool, **options: str | None) -> None:
    """List the secrets and folders in a folder."""
    check_path(f"{path}/any")
    with destination() as file:
        folder = Folder(connect(), options)
        folder.warn_of_full_path(path)
        if not recursive:
            lines, older = folder.names(path), []
        else:
            lines, older = list(folder.walk(path)), _list_legacy_folder(folder, path)
        if not lines + older:
            raise ProblemError(f"No secrets found in {redacted(path)}" if path else "No secrets found")
        file.write("".join(f"{line}\n" for line in lines + older).encode())
    if older:
        inform("Paths that begin with ../../ are in the folder of older clients. You can pass them to `get` and `delete`")


def _list_legacy_folder(folder: Folder, path: str) -> list[str]:
    if folder.older and ".." not in path.split("/"):
        with suppress(DeniedError):  # the service does not allow the legacy layout, secrets/<subject>/
            return list(folder.walk(f"{folder.older}/{path.strip('/')}"))
    return []
