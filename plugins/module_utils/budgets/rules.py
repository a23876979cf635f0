"""Decides which storage quotas and write limits are exceeded. See docs/budgets.md.

Sizes are in bytes. A folder is `users/<subject>` or `vos/<name>`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from .settings import Limits

# Writes are counted per destination (`place`): a folder, the user's lockers, or the user's wrapped responses.
LOCKERS, WRAPPED = "lockers", "wrapped"
GUESSED = "guessed"  # a separate destination for wrapped locker responses whose size can only be estimated
# The periods over which writes are counted. LIFE lasts until the locker or wrapped response expires.
HOUR, DAY, LIFE = "hour", "day", "life"
# The limit for each period, as a multiple of the hourly limit (folders) or of the user's quota (other destinations).
# The worst case in docs/budgets.md is calculated from these.
_FOLDER_LIMIT_FACTORS, _OTHER_LIMIT_FACTORS = {HOUR: 1, DAY: 4}, {DAY: 1, LIFE: 3}


class Sent(NamedTuple):
    """A usage counter: the bytes that a user has written to one destination in a period. `person` is the user's folder."""

    person: str
    place: str
    period: str
    size: int

    @property
    def is_guess(self) -> bool:
        """Whether this counter has only estimated sizes. Such counters are stored separately."""
        return self.place == GUESSED or (self.period == LIFE and self.place not in (LOCKERS, WRAPPED))


@dataclass(frozen=True)
class Count:
    """A measurement of the folders' sizes, taken from a snapshot.

    Attributes:
        stored: the size of each folder.
        first: the sizes of large folders at this cluster's first measurement.
        ended: when the measurement ended, by `time.monotonic`; 0 if there has been none.
        took: its duration in seconds.
    """

    stored: Mapping[str, int] = field(default_factory=dict)
    first: Mapping[str, int] = field(default_factory=dict)
    ended: float = 0.0
    took: float = 0.0

    def budget(self, limits: Limits, folder: str) -> int:
        """Return a folder's quota. Data that it stored before quotas were enabled is added to the default."""
        return limits.exceptions.get(folder, limits.default(folder) + self.first.get(folder, 0))


@dataclass(frozen=True, order=True)
class Stop:
    """An exceeded limit. The field names are those in the report.

    Attributes:
        folder: the folder that exceeds its quota, or the personal folder of the user who has written too much.
        reason: `stored`, `written` or `wrapped`.
        used: the bytes that were stored or sent.
        budget: the limit in bytes.
        place: a folder, `LOCKERS`, `WRAPPED` or `GUESSED`.
        period: `HOUR`, `DAY` or `LIFE`; empty if the reason is `stored`.
    """

    folder: str
    reason: str
    used: int
    budget: int
    place: str
    period: str = ""


def periods(place: str) -> Iterable[str]:
    """Return the periods over which writes to a destination are limited."""
    return _OTHER_LIMIT_FACTORS if place in (LOCKERS, WRAPPED, GUESSED) else _FOLDER_LIMIT_FACTORS


def decide(limits: Limits, count: Count, sent: Iterable[Sent]) -> list[Stop]:
    """Return the limits that are exceeded. Pure function."""
    candidates = [
        Stop(folder, "stored", size, count.budget(limits, folder), folder) for folder, size in count.stored.items()
    ]
    for user, place, period, size in sent:
        if place in (LOCKERS, WRAPPED, GUESSED):
            limit = count.budget(limits, user) * _OTHER_LIMIT_FACTORS[period]
        elif period == LIFE:  # wrapped responses from a folder, before a snapshot has measured them
            limit = count.budget(limits, user)
        else:  # the write limit scales with the quota of the user or of the folder
            scaled = (limits.hourly * count.budget(limits, owner) // limits.default(owner) for owner in (user, place))
            limit = max(limits.hourly, *scaled) * _FOLDER_LIMIT_FACTORS[period]
        candidates.append(Stop(user, "wrapped" if place in (WRAPPED, GUESSED) else "written", size, limit, place, period))
    return sorted(stop for stop in candidates if stop.used > stop.budget)


def folder_of(path: str) -> str:
    """Return the folder whose quota a secret counts towards. Legacy `secrets/<subject>` paths map to `users/<subject>`."""
    top, _, rest = path.removeprefix("secrets/").partition("/")
    return f"{top}/{rest.partition('/')[0]}" if top in ("users", "vos") else f"users/{top}"
