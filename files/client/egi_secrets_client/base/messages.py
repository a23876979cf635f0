"""Errors and warnings. A message never contains a value, a token, or an argument that could be one."""

from __future__ import annotations

import sys
import time
from typing import NoReturn

MAX_SHOWN = 300  # characters of a path or key in a message


class ProblemError(Exception):
    """A problem that the user can solve."""


class UsageError(Exception):
    """A mistake on the command line."""


def inform(text: str) -> None:
    """Print a line for the user. Standard output is for results only."""
    if sys.stderr:
        print(text, file=sys.stderr, flush=True)


def warn(text: str) -> None:
    """Print a warning."""
    inform(f"Warning: {text}")


def format_time(seconds: float) -> str:
    """Return seconds since 1970 as a time for a message."""
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))


def redacted(argument: str) -> str:
    """Return a path or key for a message, without the text after `=`: the user may have typed KEY=VALUE in its place."""
    name, equals, _ = argument.partition("=")
    return f"{name[:MAX_SHOWN]}…" if len(name) > MAX_SHOWN else name + "=…" * bool(equals)


def exit_interrupted() -> NoReturn:
    """Let Python exit by SIGINT, without a traceback. After an ordinary exit, even with 130, a shell continues its loop."""
    sys.excepthook = lambda *_: None
    raise KeyboardInterrupt
