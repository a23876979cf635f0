"""Measures the differences between the members' clocks.

sys/health returns the server's time S only in whole seconds, s. The request left at `sent` and the response came at
`received`, both on the controller's monotonic clock. So the server read its clock at a time t between them, when S was in
[s, s + 1), and the offset S - t is in (s - received, s + 1 - sent).

The offset does not change during the measurement, so the intervals of several requests are intersected. If the second
changes between two requests, the intersection is as narrow as the time between them. The controller's own clock cancels out
in each difference.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import permutations
from typing import Literal

Verdict = Literal["within", "beyond", "undecided"]


@dataclass(frozen=True)
class Offset:
    """Bounds, in seconds, of the server's clock minus the controller's monotonic clock."""

    low: float
    high: float

    @property
    def middle(self) -> float:
        """Best estimate of the offset in seconds."""
        return (self.low + self.high) / 2

    @property
    def uncertainty(self) -> float:
        """Largest possible error of the estimate in seconds."""
        return (self.high - self.low) / 2


@dataclass(frozen=True)
class Judgement:
    """Whether all clocks are within the limit. The nodes `behind` and `ahead` differ most, by `apart` seconds."""

    verdict: Verdict
    behind: str = ""
    ahead: str = ""
    apart: float = 0.0


def observe(sent: float, received: float, second: int) -> Offset:
    """Return the bounds of the offset from one response.

    Args:
        sent: controller's monotonic time in s, before the request.
        received: the same, after the response.
        second: the server's time in the response, in whole seconds since the epoch, rounded down.
    """
    return Offset(low=second - received, high=second + 1 - sent)


def narrow(previous: Offset | None, new: Offset) -> Offset:
    """Return the intersection of two offset ranges. If they do not overlap, a clock was adjusted: return `new`."""
    if previous is None:
        return new
    overlap = Offset(low=max(previous.low, new.low), high=min(previous.high, new.high))
    return overlap if overlap.low <= overlap.high else new


def judge(offsets: Mapping[str, Offset], limit: float) -> Judgement:
    """Compare the clocks with each other.

    Args:
        offsets: bounds of the offset of each node.
        limit: largest allowed difference in seconds.

    Returns:
        `beyond` if two clocks certainly differ by more than the limit, `within` if none can, and `undecided` if this takes
        more requests.
    """
    pairs = list(permutations(offsets, 2))
    if not pairs:
        return Judgement("within")
    behind, ahead = max(pairs, key=lambda pair: offsets[pair[1]].middle - offsets[pair[0]].middle)
    apart = offsets[ahead].middle - offsets[behind].middle
    if any(offsets[b].low - offsets[a].high > limit for a, b in pairs):
        verdict: Verdict = "beyond"
    elif all(offsets[b].high - offsets[a].low <= limit for a, b in pairs):
        verdict = "within"
    else:
        verdict = "undecided"
    return Judgement(verdict, behind, ahead, apart)
