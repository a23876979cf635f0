"""Choose where to kill the playbooks, from the environment variables that molecule/every-kill/molecule.yml lists."""

import itertools
import random
from collections.abc import Iterable, Iterator, Mapping

from testkit.kills.killer import NthChange
from testkit.kills.report import Verdict
from testkit.kills.runner import Walker


def verdicts(walker: Walker, environment: Mapping[str, str]) -> Iterator[Verdict]:
    """Yield the result of killing run after run (`Walker.chain`). If that passes, yield those of the single kills."""
    if at := environment.get("KILLS_AT"):
        yield from _killed(_point(walker, int(at)))
        return
    wanted = environment.get("KILLS_SINGLE") or "0"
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
    """Yield the results, followed by a failure if no run was actually killed."""
    kills = 0
    for verdict in results:
        kills += len(verdict.kills)
        yield verdict
    if not kills:
        yield Verdict("single kills", problems=["no run was killed"])


def _sample(walker: Walker, points: int, count: int, seed: str) -> Iterator[Verdict]:
    """Run `count` tests, each of which kills the playbook after a randomly chosen change.

    `points` may overestimate the number of changes, because it includes tasks that only clean up after an earlier kill.
    """
    numbers = list(range(2, points + 1))  # skip change 1, which `Walker.chain` has already tested from the initial state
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
    """Test a kill after the first change, after the second, and so on, until the playbooks finish without a kill."""
    for number in itertools.count(1):
        kills = 0
        for verdict in _point(walker, number):
            kills += len(verdict.kills)
            yield verdict
        if not kills:
            return


def _point(walker: Walker, number: int) -> Iterator[Verdict]:
    """Test a kill after the n-th change, and then a kill halfway through the same task, as timed by the first test."""
    trigger = NthChange(number)
    yield walker.single(f"KILLS_AT={number}", trigger)
    if trigger.halfway:
        yield from _killed([walker.single(f"KILLS_AT={number}, halfway", trigger.halfway)])
