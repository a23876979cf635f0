"""Pauses auto-unseal on an unsealed node that was removed from the cluster."""

from __future__ import annotations

from . import hold, peers, remote_hold, server
from .settings import Settings

_CHECKS_BEFORE_PAUSE = 5  # consecutive checks, `report.INTERVAL` apart. The active node can take 25 s to list a new member


class Follower:
    """Tracks this node's membership: counts consecutive checks in which the active node did not list it as a member."""

    def __init__(self) -> None:
        self._unlisted_checks = 0

    def step(self, settings: Settings) -> None:
        """Pause auto-unseal if the node was removed. Also clear an outdated pause that another member still stores."""
        survey = peers.survey(settings, {})
        seal_status = server.seal_status(settings.socket)
        unsealed = seal_status is not None and not seal_status.sealed
        self._unlisted_checks = self._unlisted_checks + 1 if unsealed and survey.removed else 0
        if self._unlisted_checks >= _CHECKS_BEFORE_PAUSE:
            hold.place(settings.state, hold.EXCLUDED)
        elif unsealed and survey.held_by and not hold.reason(settings.state):
            remote_hold.end(settings)
