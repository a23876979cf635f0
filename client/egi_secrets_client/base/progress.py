"""Shows the progress of a long command in a terminal."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sized
from typing import TypeVar

from .messages import is_at_terminal

Item = TypeVar("Item")


def with_progress(activity: str, items: Iterable[Item]) -> Iterator[Item]:
    """Yield the items, and count them on one line. The cursor stays at its start, so that a message overwrites it."""
    if not is_at_terminal():
        yield from items
        return
    line, total = "", f" of {len(items)}" if isinstance(items, Sized) else ""
    try:
        for number, item in enumerate(items, 1):
            line = f"{activity} {number}{total}"
            print(line, end="\r", file=sys.stderr, flush=True)
            yield item
    finally:
        print(" " * len(line), end="\r", file=sys.stderr, flush=True)
