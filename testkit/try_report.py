"""Reads the report of the playbook try_services."""

import re
from dataclasses import dataclass

_STEP = re.compile(r"(?m)^(passed|FAILED|not tested) +([\w ]+): (.*)((?:\n {14}\S.*)*)")


@dataclass(frozen=True)
class Step:
    """A line of the report, and the proposed lines below it."""

    result: str
    text: str
    lines: list[str]


def steps_in(output: str) -> dict[str, Step]:
    """Return the steps by name, in the order of the report."""
    found = _STEP.findall(output)
    assert found, f"The run printed no report:\n{output[-6000:]}"
    return {
        name: Step(result, text, [line.strip() for line in lines.splitlines()[1:]]) for result, name, text, lines in found
    }
