"""Stores on disk whether auto-unseal is allowed or paused on this node, so that a pause survives a reboot.

The state is the name of one empty file: `allowed`, or `hold.<reason>`. A pause renames it, which also works on a full disk.
That matters because a full disk makes the failover checker stop the server. If neither file exists, the server has not been
unsealed since auto-unseal was installed.
"""

from __future__ import annotations

from pathlib import Path

from ...common.file_types import exists
from ...common.files import sync

NEW = "new"
REMOTE = "remote"
EXCLUDED = "excluded"
REASONS = {
    NEW: "it has not been unsealed since auto-unseal was installed",
    "sealed": "somebody sealed it",
    "fenced": "its checker stopped the server",
    "operator": "somebody ran `auto-unseal hold`",
    REMOTE: "it was sealed or stopped while its disk had failed",
    EXCLUDED: "another node reported that it is no longer a member",
}
_ALLOWED_FILE = "allowed"


def reason(state: Path) -> str:
    """Return why the node must not unseal itself, as a key of REASONS; empty if it may."""
    held = [name for name in REASONS if exists(state / f"hold.{name}")]
    return held[-1] if held else "" if exists(state / _ALLOWED_FILE) else NEW


def place(state: Path, cause: str) -> None:
    """Pause auto-unseal. If it is already paused, keep the original reason."""
    if reason(state) not in ("", NEW):
        return
    try:
        (state / _ALLOWED_FILE).rename(state / f"hold.{cause}")
    except FileNotFoundError:
        (state / f"hold.{cause}").touch()
    sync(state)


def lift(state: Path) -> None:
    """Allow the node to unseal itself."""
    (state / _ALLOWED_FILE).touch()
    for name in REASONS:
        (state / f"hold.{name}").unlink(missing_ok=True)
    sync(state)
