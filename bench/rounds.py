"""Compare measurements on a machine whose speed varies: alternate them, and report the median and the range."""

import statistics
from collections.abc import Callable, Mapping, Sequence
from typing import Any

Run = Mapping[str, float]


def alternate(cases: Mapping[str, Callable[[], Run]], rounds: int) -> dict[str, list[Run]]:
    """Run each case once in each round. Every second round is in reverse order, so that no case is always the later one."""
    runs: dict[str, list[Run]] = {name: [] for name in cases}
    for number in range(rounds):
        for name in list(cases)[:: -1 if number % 2 else 1]:
            runs[name].append(cases[name]())
    return runs


def spread(values: Sequence[float]) -> dict[str, float]:
    """Return the median, the lowest and the highest value."""
    return {"median": round(statistics.median(values), 2), "lowest": round(min(values), 2), "highest": round(max(values), 2)}


def summary(runs: Sequence[Run], reference: Sequence[Run] = ()) -> dict[str, Any]:
    """Return the median and range of each figure. `ratio` is `rate` divided by the reference's rate in the same round."""
    found = {figure: spread([run[figure] for run in runs]) for figure in runs[0]}
    if reference:
        found["ratio"] = spread([run["rate"] / other["rate"] for run, other in zip(runs, reference, strict=True)])
    return found
