"""Keeps one user from taking all threads of the server."""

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
    """Refuse a request if `count` threads of this process already have the same key. Waiting would use a thread too."""
    with _lock:
        if _running[key] >= count:
            raise RefusedError("Too many requests are under way. Try again in a moment.", 429, "911")
        _running[key] += 1
    try:
        yield
    finally:
        with _lock:
            _running[key] -= 1
