"""The result of a step, as the playbook prints it."""

import json
from collections.abc import Sequence
from dataclasses import dataclass

PASSED, FAILED, NOT_TESTED = "passed", "FAILED", "not tested"  # the playbook uses the same words


@dataclass(frozen=True)
class Step:
    """A step and its result.

    Attributes:
        name: what was tried.
        result: `PASSED`, `FAILED` or `NOT_TESTED`.
        text: what was found, and what to do.
        lines: proposed lines for the inventory.
    """

    name: str
    result: str
    text: str
    lines: Sequence[str] = ()


def line(variable: str, value: object) -> str:
    """Return a line for the inventory. JSON is valid YAML, and its quotes keep a value such as *@egi.eu intact."""
    return f"{variable}: {json.dumps(value)}"
