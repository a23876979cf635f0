"""Timeouts and progress messages for loops that wait for servers.

Progress goes to standard error, which a playbook shows immediately.
"""

import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

FIRST_REPORT_DELAY, REPORT_INTERVAL = 5.0, 15.0  # seconds
STUCK_TIMEOUT = 60.0  # seconds to wait for a node that is sealed or does not respond


class Wait:
    """The timeout of a polling loop. It starts when the object is created.

    Args:
        seconds: time limit.
        stuck_timeout: shorter time limit in seconds, for a state that is unlikely to change without an operator.
    """

    def __init__(self, seconds: float, stuck_timeout: float = STUCK_TIMEOUT) -> None:
        self._started = self._last_possible = time.monotonic()
        self._seconds = seconds
        self._stuck_timeout = stuck_timeout
        self._next_report = FIRST_REPORT_DELAY

    def is_over(self, missing: str, *, possible: bool = True) -> bool:
        """Return whether the wait has timed out. Until then, print a progress message periodically.

        Args:
            missing: the progress message.
            possible: whether the awaited event can still happen without an operator. If not, `stuck_timeout` applies.
        """
        now = time.monotonic()
        passed = now - self._started
        if possible:
            self._last_possible = now
        if passed >= self._seconds or (not possible and now - self._last_possible >= self._stuck_timeout):
            return True
        if passed >= self._next_report:
            self._next_report = passed + REPORT_INTERVAL
            sys.stderr.write(f"Waiting for {passed:.0f} s, at most {self._seconds:.0f} s: {missing}\n")
        return False


@contextmanager
def reporting(progress: Callable[[], str]) -> Iterator[None]:
    """Print a progress message periodically during a step that blocks. `progress` returns the current message."""
    started, ended = time.monotonic(), threading.Event()

    def report() -> None:
        delay = FIRST_REPORT_DELAY
        while not ended.wait(delay):
            sys.stderr.write(f"Waiting for {time.monotonic() - started:.0f} s: {progress()}\n")
            delay = REPORT_INTERVAL

    reporter = threading.Thread(target=report, daemon=True)
    reporter.start()
    try:
        yield
    finally:
        ended.set()
        reporter.join()
