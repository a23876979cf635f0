"""What an unsealed node does with the answers of the other members."""

from __future__ import annotations

from . import hold, peers, remote_hold, server
from .settings import Settings

_TIMES = 5  # with each report. The roster can lack a node that has joined in the last 25 s


class Follower:
    """Remembers how often in a row the node was called removed."""

    def __init__(self) -> None:
        self._removed = 0

    def step(self, settings: Settings) -> None:
        """Place a hold if the node was removed. End a hold that a member still keeps, because it was down at its end."""
        found = peers.survey(settings, {})
        seen = server.look(settings.socket)
        unsealed = seen is not None and not seen.sealed
        self._removed = self._removed + 1 if unsealed and found.removed else 0
        if self._removed >= _TIMES:
            hold.place(settings.state, hold.EXCLUDED)
        elif unsealed and found.keepers and not hold.reason(settings.state):
            remote_hold.end(settings)
