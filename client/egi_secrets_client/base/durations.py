"""Parses the durations that users type, and the server's timestamps."""

from __future__ import annotations

import math
import re
from datetime import datetime, timezone

SECONDS_PER_UNIT = {"ms": 0.001, "s": 1, "min": 60, "m": 60, "h": 3600, "d": 86400, "w": 604800, "y": 31536000}
DURATION = re.compile(rf"([0-9]{{1,12}}(?:\.[0-9]+)?) ?({'|'.join(SECONDS_PER_UNIT)}) ?")
DURATION_HELP = "is not a duration between 1s and 1y. Examples: 90s, 2h30m, 1d"


def seconds_in(text: str) -> int | None:
    """Convert a duration such as 90s, 2h30m or 1d to seconds; None if it is invalid. The default unit is seconds."""
    with_unit = text.strip() + "s" * text.strip().isdecimal()
    seconds = sum(float(amount) * SECONDS_PER_UNIT[name] for amount, name in DURATION.findall(with_unit))
    if DURATION.sub("", with_unit) or not 1 <= seconds <= SECONDS_PER_UNIT["y"]:
        return None
    return math.ceil(round(seconds, 3))


def server_time(text: str) -> datetime:
    """Convert a timestamp in the server's time zone to UTC, without its nanoseconds, which strptime cannot parse."""
    return datetime.strptime(re.sub(r"\.\d+", "", text), "%Y-%m-%dT%H:%M:%S%z").astimezone(timezone.utc)
