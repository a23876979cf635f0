"""Runs `team-host`, and kills it before or after one of its requests, commands and writes. Copied to hosts.

Usage: PYTHONPATH=<directory with the package secrets_node> python3 kill_rotation.py STEP ARGUMENTS…
"""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Callable
from importlib import import_module
from itertools import count
from typing import Any


def main() -> int:
    """Run the program. Return its exit status if it ends before the step at which it would be killed."""
    fatal, steps = int(sys.argv.pop(1)), count()

    def step() -> None:
        if next(steps) == fatal:
            os.kill(os.getpid(), signal.SIGKILL)

    def watched(function: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **more: Any) -> Any:
            step()
            result = function(*arguments, **more)
            step()
            return result

        return call

    for owner, name in (
        (import_module("secrets_node.programs.teams.api").Api, "request"),
        (import_module("secrets_node.common.files"), "write"),
        (import_module("secrets_node.common.commands"), "run"),
    ):
        setattr(owner, name, watched(getattr(owner, name)))
    return int(import_module("secrets_node.programs.teams.__main__").main())


if __name__ == "__main__":
    sys.exit(main())
