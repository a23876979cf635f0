"""Waits for a condition."""

import os
import time
from collections.abc import Callable

# The minimum timeout of `wait_for`, in seconds. Timeouts only guard against hangs, and the machine may be busy.
PATIENCE = 60


def happens_within(condition: Callable[[], bool], seconds: float) -> bool:
    """Return whether a condition becomes true within this time. Unlike `wait_for`, it does not fail."""
    start = asked = time.monotonic()
    while not condition():
        now = time.monotonic()
        if (waited := now - start) >= seconds:
            return False
        # A slow condition, such as one that starts SSH, would keep a core busy. Benchmarks need the exact time.
        longest_pause = min(max(0.2, 10 * (now - asked)), 1.0) if "PYTEST_CURRENT_TEST" in os.environ else 0.1
        time.sleep(min(0.1 + waited / 5, longest_pause))
        asked = time.monotonic()
    return True


def wait_for(condition: Callable[[], bool], seconds: float, what: str | Callable[[], str] = "a condition") -> float:
    """Wait until a condition holds, and fail after `seconds` or PATIENCE, whichever is longer. Return the time in s.

    `what` names the awaited event, or is a function that returns the details of a failure, such as a log.
    """
    start, limit = time.monotonic(), max(seconds, PATIENCE)
    if not happens_within(condition, limit):
        raise AssertionError(f"Waited {limit} s for {what}." if isinstance(what, str) else f"Waited {limit} s.\n{what()}")
    return time.monotonic() - start
