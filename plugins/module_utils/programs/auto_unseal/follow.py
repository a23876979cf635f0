"""Pauses auto-unseal on an unsealed node that was removed from the cluster."""

from __future__ import annotations

from . import hold, peers, remote_hold, server
from .settings import Settings

_TIMES = 5  # checks in a row, one with each report. The active node can take 25 s to list a new member


class Follower:
    """Counts the checks in a row in which the active node did not list this node as a member."""

    def __init__(self) -> None:
        self._removed = 0

    def step(self, settings: Settings) -> None:
        """Pause auto-unseal if the node was removed. Also clear a stale pause on a member that missed its end."""
        found = peers.survey(settings, {})
        seen = server.seal_status(settings.socket)
        unsealed = seen is not None and not seen.sealed
        self._removed = self._removed + 1 if unsealed and found.removed else 0
        if self._removed >= _TIMES:
            hold.place(settings.state, hold.EXCLUDED)
        elif unsealed and found.held_by and not hold.reason(settings.state):
            remote_hold.end(settings)
