"""The subcommand `usage`, which shows how much storage a folder uses.

It measures secrets by reading them, so it reveals nothing that the user cannot already read.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import click

from ..base import values
from ..base.messages import UsageError, inform
from ..base.service import RefusedError
from ..formats.destination import destination
from ..store.folder import DeniedError, Folder
from .options import connect, folder_options

LARGEST_SECRETS_SHOWN = 10
_RECORD_OVERHEAD = 170  # bytes that the server adds to each secret: the path of its folder, and the encryption
_ESCAPED_CHARS_RE = re.compile("[<>&\u2028\u2029]")  # the server stores these as six-byte JSON escapes


@click.command()
@folder_options
def usage(**options: str | None) -> None:
    """Show the storage usage of a folder, and its largest secrets."""
    with destination() as file:
        folder = Folder(connect(), options)
        if folder.login.is_locker:
            raise UsageError("`usage` does not work in a locker: each read spends a use. Unset FEDCLOUD_LOCKER_TOKEN")
        if folder.vo and not folder.login.cached:
            with suppress(RefusedError):
                # Find out whether the token has unlimited uses. If so, the reads below skip the ping before each request.
                folder.login.service.look_up(folder.login.token)
        paths, older = list(folder.walk("")), []
        if folder.older:
            with suppress(DeniedError):  # the service does not allow the legacy layout, secrets/<subject>/
                older = list(folder.walk(folder.older))
        sizes = {path: _size(path, secret) for path in paths + older if (secret := folder.find(path)) is not None}
        name = f"The folder of {folder.vo}" if folder.vo else "Your folder"
        text = f"{name} stores about {_format_size(sum(sizes.values()))} in {len(sizes)} secret{'s' * (len(sizes) != 1)}.\n"
        if older:
            text += f"Of that, {_format_size(sum(sizes.get(path, 0) for path in older))} are in your older folder.\n"
        largest = sorted(sizes, key=lambda path: -sizes[path])[:LARGEST_SECRETS_SHOWN]
        text += "The largest:\n" * bool(largest) + "".join(f"{_format_size(sizes[path]):>10}  {path}\n" for path in largest)
        file.write(text.encode())
    if older:
        inform("Paths that begin with ../../ are in the folder of older clients. You can pass them to `get` and `delete`")


def _size(path: str, content: Mapping[str, Any]) -> int:
    """Return the bytes that a secret counts towards the storage quota."""
    stored = json.dumps(json.loads(values.as_json(content)), ensure_ascii=False, separators=(",", ":"))
    return _RECORD_OVERHEAD + len((path + _ESCAPED_CHARS_RE.sub("x" * 6, stored)).encode(errors="replace"))


def _format_size(size: int) -> str:
    return f"{size / 1e6:.1f} MB" if size >= 1e6 else f"{size / 1e3:.1f} kB"  # noqa: PLR2004 - the unit
