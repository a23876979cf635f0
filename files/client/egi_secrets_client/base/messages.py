"""Errors and warnings. A message never contains a value, a token, or a word that could be one."""

from __future__ import annotations

import sys
import time


class ProblemError(Exception):
    """A problem that the user can solve."""


class UsageError(Exception):
    """A mistake on the command line."""


def tell(text: str) -> None:
    """Print a line for the user. Standard output is for results only."""
    if sys.stderr:
        print(text, file=sys.stderr, flush=True)


def warn(text: str) -> None:
    """Print a warning."""
    tell(f"Warning: {text}")


def moment(seconds: float) -> str:
    """Return seconds since 1970 as a time for a message."""
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))
