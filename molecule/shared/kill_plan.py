"""Choose where to kill the playbooks, from the environment variables that molecule/every-kill/molecule.yml lists."""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterable, Iterator, Mapping

from shared.kill_report import Verdict
from shared.killing import NthChange
from shared.walker import Walker

SINGLE_KILLS = 2


def verdicts(walker: Walker, environment: Mapping[str, str]) -> Iterator[Verdict]:
    """Yield the result of the chain of kills and, if it has passed, the results of the single kills."""
    if at := environment.get("KILLS_AT"):
        yield from _killed(_point(walker, int(at)))
        return
    wanted = environment.get("KILLS_SINGLE") or str(SINGLE_KILLS)
    if wanted != "all" and not wanted.isdecimal():
        raise ValueError(f"KILLS_SINGLE is '{wanted}'. Set it to a number, or to 'all'.")
    seed = environment.get("KILLS_SEED") or str(random.SystemRandom().randrange(10**6))
    print(f"{walker.walk.name}: KILLS_SINGLE={wanted} KILLS_SEED={seed}", flush=True)
    chain = walker.chain()
    yield chain
    if chain.problems or wanted == "0":
        return
    yield from _killed(_all(walker) if wanted == "all" else _sample(walker, len(chain.kills), int(wanted), seed))


def _killed(results: Iterable[Verdict]) -> Iterator[Verdict]:
    """Yield the results, and a failure if none of them has a kill."""
    kills = 0
    for verdict in results:
        kills += len(verdict.kills)
        yield verdict
    if not kills:
        yield Verdict("single kills", problems=["no run was killed"])


def _sample(walker: Walker, points: int, count: int, seed: str) -> Iterator[Verdict]:
    """Kill at random points. `points` is an estimate: a chain also kills tasks that only repair something."""
    numbers = list(range(2, points + 1))  # the chain has already tested point 1 from the initial state
    random.Random(f"{seed} {walker.walk.name}").shuffle(numbers)  # noqa: S311  # nothing secret
    while count and numbers:
        trigger = NthChange(numbers.pop())
        verdict = walker.single(f"KILLS_AT={trigger.number}", trigger)
        yield verdict
        if verdict.problems:
            return
        if verdict.kills:
            count -= 1
        else:
            numbers = [number for number in numbers if number <= trigger.changes]


def _all(walker: Walker) -> Iterator[Verdict]:
    """Kill at one point after the other, until the runs end before the kill."""
    for number in itertools.count(1):
        kills = 0
        for verdict in _point(walker, number):
            kills += len(verdict.kills)
            yield verdict
        if not kills:
            return


def _point(walker: Walker, number: int) -> Iterator[Verdict]:
    """Kill after a change. Then kill in the middle of its task, whose duration the first kill has shown."""
    trigger = NthChange(number)
    yield walker.single(f"KILLS_AT={number}", trigger)
    if trigger.halfway:
        yield from _killed([walker.single(f"KILLS_AT={number}, halfway", trigger.halfway)])
