"""Reads the system account of a service. Changes nothing."""

from __future__ import annotations

import grp
import pwd
from pathlib import Path

SHADOW = Path("/etc/shadow")


def read(name: str) -> dict[str, str]:
    """Return the `comment`, `home`, `shell`, primary `group` and `password` of a user; nothing if there is no such user.

    `password` is `!` if it is locked, `*` if none can match, and otherwise empty. It is never a hash.
    """
    try:
        user = pwd.getpwnam(name)
    except KeyError:
        return {}
    try:
        group = grp.getgrgid(user.pw_gid).gr_name
    except KeyError:
        group = ""
    return {
        "comment": user.pw_gecos,
        "home": user.pw_dir,
        "shell": user.pw_shell,
        "group": group,
        "password": _password(name),
    }


def _password(name: str) -> str:
    try:
        lines = SHADOW.read_text(encoding="utf-8", errors="replace").splitlines()
    except OSError:
        return ""
    field = next((line.split(":")[1] for line in lines if line.startswith(f"{name}:")), "")
    return "!" if field.startswith("!") else "*" if field == "*" else ""
