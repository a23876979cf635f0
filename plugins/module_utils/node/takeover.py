"""The rule that decides whether a standby can take over from the active node.

Autopilot can report a standby as healthy even though it cannot take over; `Cause` lists the reasons. Callers supply the
facts that they can read, and a missing fact never counts against a standby. To add a cause, extend `Standby` and
`Standby.obstacle`.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum, auto

from ..raft import BEHIND
from . import pages

MISSED_ROTATION = "it has missed a rotation of the encryption key"


class Cause(Enum):
    """Why a standby cannot take over."""

    KEY = auto()  # if it is elected, it seals itself
    AUDIT = auto()  # if it is elected, it keeps the leadership of Raft but never becomes active
    BEHIND = auto()  # it cannot be elected. With a changed cluster port, it cannot vote either


@dataclass(frozen=True)
class Obstacle:
    """Why a standby cannot take over, and how to repair it."""

    node: str
    cause: Cause
    reason: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.node} cannot become active, because {self.reason}. {self.remedy}"


@dataclass(frozen=True)
class Standby:
    """What is known about an unsealed standby.

    Attributes:
        name: its Raft node id.
        missed_rotation: it was absent during a key rotation, and has not been restarted with the new data since.
        missing_key: the term of an encryption key that its server reports as missing; 0 if it reports none.
        changed_audit: the name of an audit device that differs from that of the active node.
        behind: the number of Raft entries by which it is behind the active node.
    """

    name: str
    missed_rotation: bool = False
    missing_key: int = 0
    changed_audit: str = ""
    behind: int = 0

    @property
    def obstacle(self) -> Obstacle | None:
        """Why this standby cannot take over; None if no cause is known."""
        if self.missed_rotation or self.missing_key:
            return Obstacle(self.name, Cause.KEY, MISSED_ROTATION, "Restart it with egi.secrets.operate.upgrade_cluster.")
        if self.changed_audit:
            reason = f"its audit device '{self.changed_audit}' differs from that of the active node"
            return Obstacle(self.name, Cause.AUDIT, reason, f"Set the device back: see {pages.CHANGE_AUDIT}.")
        if self.behind > BEHIND:
            reason = f"it is {self.behind} Raft entries behind the active node"
            remedy = "If it does not catch up in a minute, check its journal and its cluster port."
            return Obstacle(self.name, Cause.BEHIND, reason, remedy)
        return None


def obstacles(standbys: Sequence[Standby]) -> list[Obstacle]:
    """Return the obstacle of each standby that cannot take over."""
    return [obstacle for standby in standbys if (obstacle := standby.obstacle)]


def step_down_obstacles(standbys: Sequence[Standby]) -> list[Obstacle]:
    """Return why the active node must not step down.

    The active node cannot choose its successor. So there must be an electable standby, and every electable standby must be
    able to take over.
    """
    found = obstacles(standbys)
    return found if len(found) == len(standbys) else [obstacle for obstacle in found if obstacle.cause is not Cause.BEHIND]


def against_stop(standbys: Sequence[Standby], node: str) -> list[Obstacle]:
    """Return why a node must not be stopped. A standby that cannot take over may always be stopped for repair."""
    found = obstacles(standbys)
    return [] if any(obstacle.node == node for obstacle in found) else found
