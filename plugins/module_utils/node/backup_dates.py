"""Handles backup timestamps that come from a wrong clock."""

from __future__ import annotations

TOLERANCE = 900.0  # seconds by which a date may be ahead of a clock
_MAX_TRANSFER_SECONDS = 3 * 3600  # seconds between the snapshot and the arrival of a backup


def is_future(date: float, now: float) -> bool:
    """Return whether a date is more than `TOLERANCE` in the future. Both arguments are in seconds since the epoch."""
    return date > now + TOLERANCE


def dates(received: float, taken: float) -> tuple[float, float]:
    """Return the earliest and the latest time at which a backup may have arrived. They differ if a clock was wrong.

    Args:
        received: the time of arrival by the receiver's clock, in seconds since the epoch.
        taken: the time of the snapshot by the active node's clock; 0 if it is not known.
    """
    if not taken or abs(received - taken) < _MAX_TRANSFER_SECONDS:
        return received, received
    return min(received, taken), max(received, taken)
