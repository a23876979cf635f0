"""The subcommand `usage`, which shows how much storage a folder uses.

It measures secrets by reading them, so it reveals nothing that the user cannot already read.
"""

from __future__ import annotations

from functools import partial

import click

from ..base.messages import UsageError, inform
from ..base.paths import TOP, SecretPath
from ..formats import output
from ..formats.destination import destination
from ..store.folder import Folder
from ..store.limits import stored_size
from .options import connect, folder_options

LARGEST_SECRETS_SHOWN = 10
_RECORD_OVERHEAD = 170  # bytes that the server adds to each secret: the path of its folder, and the encryption


@click.command()
@folder_options
def usage(**options: str | None) -> None:
    """Show the storage usage of a folder, and its largest secrets."""
    with destination() as file:
        folder = Folder(connect(), options, read_only=True)
        if folder.login.is_locker:
            raise UsageError("`usage` does not work in a locker: each read spends a use. Unset FEDCLOUD_LOCKER_TOKEN")
        folder.expect_many_requests()
        paths, older = folder.walk(TOP), folder.older_paths(TOP)
        sizes = dict(zip(paths + older, folder.for_each(partial(_size_of, folder), paths + older)))
        sizes = {path: size for path, size in sizes.items() if size}
        name = f"The folder of {folder.vo}" if folder.vo else "Your folder"
        text = f"{name} stores about {_format_size(sum(sizes.values()))} in {len(sizes)} secret{'s' * (len(sizes) != 1)}.\n"
        if older:
            text += f"Of that, {_format_size(sum(sizes.get(path, 0) for path in older))} are in your older folder.\n"
        largest = sorted(sizes, key=lambda path: -sizes[path])[:LARGEST_SECRETS_SHOWN]
        text += "The largest:\n" * bool(largest)
        output.write_lines(file, text.splitlines() + [f"{_format_size(sizes[path]):>10}  {path}" for path in largest])
    if older:
        inform("Paths that begin with ../../ are in the folder of older clients. You can pass them to `get` and `delete`")
    folder.check_nothing_left_out()


def _size_of(folder: Folder, path: SecretPath) -> int:
    """Return the bytes that a secret occupies, or 0 if it has just been deleted."""
    secret = folder.find(path)
    return 0 if secret is None else _RECORD_OVERHEAD + stored_size(path, secret)


def _format_size(size: int) -> str:
    return f"{size / 1e6:.1f} MB" if size >= 1e6 else f"{size / 1e3:.1f} kB"  # noqa: PLR2004 - the unit
