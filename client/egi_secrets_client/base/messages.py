"""Errors and warnings for the user. They must never contain a secret value or token, or an argument that might be one."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from typing import NoReturn

MAX_SHOWN_LENGTH = 300  # longer paths and keys are truncated in messages
MAX_SHOWN_NAMES = 10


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
    inform(f"Warning: {escaped(text)}")


def is_at_terminal() -> bool:
    """Return whether messages go to a terminal, and not to a log or a program."""
    return bool(sys.stderr and sys.stderr.isatty())


def format_time(seconds: float) -> str:
    """Format a Unix timestamp for display, in UTC."""
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))


def escaped(text: str) -> str:
    """Replace line breaks, control characters and invisible characters with backslash escapes."""
    return text if text.isprintable() else "".join(char if char.isprintable() else ascii(char)[1:-1] for char in text)


def shortened(name: str) -> str:
    """Truncate a long path or key, which another member of a VO may have chosen."""
    return f"{name[:MAX_SHOWN_LENGTH]}…" if len(name) > MAX_SHOWN_LENGTH else name


def quoted_names(names: Sequence[str]) -> str:
    """Return the first few paths or keys in quotes, and the number of the others."""
    shown, others = ", ".join(repr(redacted(name)) for name in names[:MAX_SHOWN_NAMES]), len(names) - MAX_SHOWN_NAMES
    return f"{shown} and {others} more" if others > 0 else shown


def first_few(problems: Sequence[str]) -> str:
    """Join the first few different problems into one message."""
    different = [*dict.fromkeys(problems)]
    others = len(different) - MAX_SHOWN_NAMES
    return ". ".join(different[:MAX_SHOWN_NAMES]) + f". There are {others} more problems" * (others > 0)


def redacted(argument: str) -> str:
    """Make a path or key safe to print. Text after `=` is hidden, in case the user passed KEY=VALUE by mistake."""
    name, equals, _ = argument.partition("=")
    return shortened(name + "=…" * bool(equals))


def exit_interrupted() -> NoReturn:
    """Terminate by SIGINT, without a traceback.

    This also stops a calling shell loop, which would continue after a normal exit, even with exit code 130.
    """
    sys.excepthook = lambda *_: None
    raise KeyboardInterrupt
