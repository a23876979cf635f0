"""The subcommand `diff`, which names the keys in which two secrets differ."""

from __future__ import annotations

import sys

import click

from ..base.messages import escaped
from ..base.paths import parse_path
from ..formats import output
from ..formats.destination import destination
from ..store import encryption
from ..store.folder import Folder, check_same_user
from .options import complete_path, connect, decrypt_options, folder_options, passphrase_of, refuse_locker


@click.command()
@click.argument("typed_source", metavar="A", shell_complete=complete_path)
@click.argument("typed_target", metavar="B", shell_complete=complete_path)
@click.option("--from-vo", metavar="VO", help="Read A from the folder of this VO")
@click.option("--to-vo", metavar="VO", help="Read B from the folder of this VO")
@decrypt_options
@folder_options
def diff(
    *,
    typed_source: str,
    typed_target: str,
    from_vo: str | None,
    to_vo: str | None,
    decrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    **options: str | None,
) -> None:
    """Name the keys in which two secrets differ. No value is printed.

    The exit code is 0 if the secrets are equal, 1 if they differ, and 2 after an error.
    """
    paths = parse_path(typed_source), parse_path(typed_target)
    vos = [options["vo"] if vo is None else vo for vo in (from_vo, to_vo)]
    passphrase = passphrase_of(decrypt_key, passphrase_file, ask=ask_passphrase)
    with destination() as file:
        service = connect()
        folders = {vo: Folder(service, options | {"vo": vo}, read_only=True) for vo in dict.fromkeys(vos)}
        refuse_locker(folders[vos[0]], "diff")
        check_same_user(folders[vos[0]], folders[vos[1]])
        for vo, path in zip(vos, paths):
            folders[vo].check_name(path)
        first, second = (encryption.in_clear(folders[vo].read(path), passphrase, path) for vo, path in zip(vos, paths))
        names = [f"{path} of {vo}" if vo else path for vo, path in zip(vos, paths)]
        lines = [
            escaped(f"Different: {key}" if key in first and key in second else f"Only in {names[key in second]}: {key}")
            for key in sorted({*first, *second})
            if first.get(key, ...) != second.get(key, ...)
        ]
        output.write_lines(file, lines)
    if lines:
        sys.exit(1)
