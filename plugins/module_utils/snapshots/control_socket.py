"""Sends a request to the process that controls a temporary server: `secrets-backup open`, or the migration program."""

from __future__ import annotations

import json
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..common.backup_errors import ServerError


def ask(path: Path, request: Mapping[str, Any]) -> dict[str, Any] | None:
    """Send a request to the program on this host. Return its response; None if no temporary server is running.

    Args:
        path: the path of the Unix socket.
        request: see `Opened.answer` of the backups, or `Holder.answer` of the migration.

    Raises:
        ServerError: the program exited before it responded.
    """
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as connection:
        try:
            connection.connect(str(path))
        except OSError:
            return None
        with connection.makefile("rw") as stream:
            stream.write(json.dumps(request) + "\n")
            stream.flush()
            line = stream.readline()
    if not line:
        raise ServerError("The temporary server ended: read `journalctl -u secrets-backup-open`")
    response: dict[str, Any] = json.loads(line)
    return response
