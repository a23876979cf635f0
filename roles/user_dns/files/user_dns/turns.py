"""Limits concurrent requests, so that one user cannot occupy all of the server's threads."""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Hashable, Iterator
from contextlib import contextmanager

from .errors import RefusedError

_lock = threading.Lock()
_running: Counter[Hashable] = Counter()


@contextmanager
def at_most(count: int, key: Hashable) -> Iterator[None]:
    """Allow at most `count` concurrent requests per key in this process.

    Further requests are refused instead of queued, because a waiting request would also occupy a thread.
    """
    with _lock:
        if _running[key] >= count:
            raise RefusedError("Too many requests are in progress. Try again in a moment.", 429, "911")
        _running[key] += 1
    try:
        yield
    finally:
        with _lock:
            _running[key] -= 1
