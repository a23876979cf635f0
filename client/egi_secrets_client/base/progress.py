"""Shows the progress of a long command in a terminal."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from typing import TypeVar

from .messages import is_at_terminal

Item = TypeVar("Item")


def with_progress(activity: str, items: Sequence[Item], done: int = 0) -> Iterator[Item]:
    """Yield the items, and count them on one line. The cursor stays at its start, so that a message overwrites it.

    Args:
        activity: the start of the line. If it is empty, nothing is shown.
        items: what is still to do.
        done: the number of items before these.
    """
    if not (activity and items and is_at_terminal()):
        yield from items
        return
    line = ""
    try:
        for number, item in enumerate(items, done + 1):
            line = f"{activity} {number} of {done + len(items)}"
            print(line, end="\r", file=sys.stderr, flush=True)
            yield item
    finally:
        print(" " * len(line), end="\r", file=sys.stderr, flush=True)
