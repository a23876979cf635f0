"""The result of a step, as the playbook prints it."""

import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

PASSED, FAILED, NOT_TESTED = "passed", "FAILED", "not tested"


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


def table(steps: Iterable[Step]) -> str:
    """Return one line for each step, followed by its proposed lines."""
    rows = []
    for step in steps:
        rows.append(f"{step.result:10}  {step.name}: {' '.join(step.text.split())}")
        rows += [f"{'':14}{proposed}" for proposed in step.lines]
    return "\n".join(rows)


def line(variable: str, value: object) -> str:
    """Return a line for the inventory. JSON is valid YAML, and its quotes keep a value such as *@egi.eu intact."""
    return f"{variable}: {json.dumps(value)}"
