"""Stores a node's auto-unseal pause on the other members when its own disk is read-only or hangs.

Such a disk failure is one reason why the failover checker stops a server. Each other member keeps a file named after the
paused node, until that node reports that operators have unsealed it.
"""

from __future__ import annotations

import logging
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ...common.file_types import exists
from ...common.files import sync
from . import hold, peers
from .errors import UnsealError
from .settings import Settings

log = logging.getLogger(__name__)

_DISK_WRITE_TIMEOUT = 3.0


def place_anywhere(settings: Settings, reason: str) -> None:
    """Store the pause on this node's disk or, if that fails, on the other members.

    Raises:
        UnsealError: neither has worked.
    """
    pool = ThreadPoolExecutor(1)
    try:
        pool.submit(hold.place, settings.state, reason).result(_DISK_WRITE_TIMEOUT)
    except OSError as error:  # includes TimeoutError
        problem = f"The pause of auto-unseal could not be stored in {settings.state} ({error.strerror or 'the disk hangs'})"
        if not (held_by := peers.broadcast(settings, "PUT", "/hold")):
            raise UnsealError(f"{problem}, and no other member has stored it.") from None
        log.warning("%s. It is stored on %s instead.", problem, ", ".join(held_by))
    finally:
        pool.shutdown(wait=False)


def end(settings: Settings) -> None:
    """Ask the other members to delete this node's pause."""
    peers.broadcast(settings, "DELETE", "/hold")


def file(settings: Settings, member: str) -> Path:
    """Return the path of the marker file which records that another member's auto-unseal is paused."""
    return settings.state / "holds" / member


def keep(settings: Settings, member: str, *, held: bool) -> None:
    """Record whether another member's auto-unseal is paused, by creating or deleting its marker file."""
    path = file(settings, member)
    if held == exists(path):
        return
    if held:
        path.touch()
    else:
        path.unlink(missing_ok=True)
    sync(path.parent)
    log.warning("%s auto-unseal for %s.", "Paused" if held else "Resumed", member)
