"""The consistency check accepts linearizable histories of reads and writes, and reports all others."""

import json
import random
from dataclasses import asdict, replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from testkit.lab.request_history import NEVER, Request, figures, longest_gap, violations


def write(value: str, begin: float, end: float, outcome: str = "done", *, retry: bool = False) -> Request:
    return Request("a", "write", "k", value, begin, end, outcome, retry=retry)


def read(value: str | None, begin: float, end: float) -> Request:
    return Request("b", "read", "k", value, begin, end, "done")


def kinds(*requests: Request) -> list[str]:
    return [violation.kind for violation in violations(requests)]


ONE, TWO = write("1", 0, 1), write("2", 2, 3)
LATE, THREE = write("2", 2, 3, "unknown"), write("3", 4, 5)


@pytest.mark.parametrize(
    "history",
    [
        (ONE, TWO, read("2", 4, 5)),
        (ONE, TWO, read("1", 2.5, 4)),  # while the second is being written
        (ONE, TWO, read("2", 2.5, 2.6)),
        (read(None, 0, 0.5), ONE),
        (ONE, write("2", 2, 3, "unknown"), read("1", 4, 5), read("2", 6, 7)),  # the write was still in transit
        (ONE, write("2", 2, 3, "unknown"), write("3", 4, 5), read("3", 6, 7), read("2", 8, 9)),
        (ONE, write("2", 2, 3, "refused"), write("2'", 4, 5, retry=True), read("2'", 6, 7)),
        (write("1", 0, 1, "unknown"), write("1'", 2, 3, retry=True), read("1", 0.5, 0.7), read("1'", 4, 5)),
        (write("1", 0, 1, "unknown"), write("1'", 2, 3, retry=True), read("1'", 4, 5), read("1", 6, 7)),
        (ONE, LATE, THREE, read("3", 6, 9), read("2", 7, 8)),  # concurrent reads: 3 was read before 2 took effect
    ],
)
def test_linearizable_histories_are_accepted(history: tuple[Request, ...]) -> None:
    assert kinds(*history) == []


@pytest.mark.parametrize(
    ("history", "kind"),
    [
        ((ONE, TWO, read("1", 4, 5)), "lost"),
        ((ONE, TWO, read("1", 4, 5), read("2", 6, 7)), "stale"),
        ((ONE, read(None, 2, 3)), "lost"),
        ((ONE, read("7", 2, 3)), "invented"),
        ((ONE, write("2", 2, 3, "refused"), read("2", 4, 5)), "invented"),
        ((ONE, read("2", 1.1, 1.5), TWO), "invented"),  # read before its write began
        # A value that was read has been written, so it cannot return after it was overwritten.
        ((write("1", 0, 1, "unknown"), read("1", 2, 3), write("2", 4, 5), read("1", 6, 7)), "lost"),
        ((ONE, write("2", 2, 3, "unknown"), read("2", 4, 5), read("1", 6, 7)), "lost"),
    ],
)
def test_impossible_reads_are_found(history: tuple[Request, ...], kind: str) -> None:
    assert kinds(*history) == [kind]


def in_turn(*values: str | None, begin: float) -> list[Request]:
    """Return sequential reads of these values."""
    return [read(value, begin + 2 * number, begin + 2 * number + 1) for number, value in enumerate(values)]


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ("3", []),
        ("32", []),
        ("323", ["lost"]),
        ("3233", ["stale", "lost"]),
        ("32323", ["stale", "lost"]),
        ("3222", []),
        ("321", ["lost"]),
    ],
)
def test_a_value_replaced_by_a_late_write_must_not_return(values: str, expected: list[str]) -> None:
    assert kinds(ONE, LATE, THREE, *in_turn(*values, begin=6)) == expected


def test_a_replaced_value_must_not_return_after_many_other_writes() -> None:
    many = [write(str(number), 2.0 * number, 2.0 * number + 1) for number in range(3, 50)]
    assert kinds(ONE, LATE, *many, *in_turn("49", "2", "49", "2", begin=200)) == ["stale"]


def test_a_history_with_a_value_sent_twice_is_refused() -> None:
    with pytest.raises(ValueError, match="2 was written twice"):
        violations([ONE, LATE, write("2", 4, 5, retry=True)])


FATES = ("done", "done", "unknown, at once", "unknown, late", "unknown, never", "refused")


def register(seed: int, writes: int, readers: int = 3) -> list[Request]:
    """Generate a linearizable history for one key with the initial value "second", one writer and concurrent readers.

    A write with an unknown outcome can take effect during its request, or at any later time.
    """
    rng = random.Random(seed)  # noqa: S311 - a history, not a secret
    history: list[Request] = []
    effects: list[tuple[float, str]] = [(0.0, "second")]
    now = 0.0
    for number in range(writes):
        begin = now + rng.random()
        now = begin + rng.random()
        outcome, _, when = rng.choice(FATES).partition(", ")
        history.append(write(str(number), begin, now, outcome))
        if outcome == "done" or when == "at once":
            effects.append((rng.uniform(begin, now), str(number)))
        elif when == "late":
            effects.append((begin + rng.choice([1, 3, writes]) * rng.random(), str(number)))
    effects.sort()
    for _ in range(readers):
        moment = 0.0
        while moment < now:
            begin = moment + rng.random()
            moment = begin + rng.choice([0.1, 1, 4]) * rng.random()
            looked = rng.uniform(begin, moment)
            history.append(read([value for at, value in effects if at <= looked][-1], begin, moment))
    return [write("first", -4, -3), write("second", -2, -1), *history]


@given(st.integers(0, 10**9), st.integers(0, 60))
def test_histories_of_a_correct_register_are_accepted(seed: int, writes: int) -> None:
    assert violations(register(seed, writes)) == []


@given(st.integers(0, 10**9), st.sampled_from(["invented", "emptied", "old", "newest, late, newest"]))
def test_inserted_errors_are_found(seed: int, what: str) -> None:
    history = register(seed, 60)
    after = max(each.end for each in history) + 100
    late, newest = write("late", after, after + 1, "unknown"), write("newest", after + 2, after + 3)
    planted: dict[str, list[str | None]] = {
        "invented": ["nobody's"],
        "emptied": [None],
        "old": ["first"],
        "newest, late, newest": ["newest", "late", "newest"],
    }
    reads = in_turn(*planted[what], begin=after + 4)
    assert [each.read for each in violations([*history, late, newest, *reads])] == reads[-1:]


def has_valid_order(history: list[Request]) -> bool:
    """Return whether a history is linearizable, by trying every order of its requests."""

    def go_on(value: str | None, left: frozenset[Request]) -> bool:
        if not any(each.done for each in left):
            return True
        latest = min(each.end for each in left if each.done)  # a request that begins after this time cannot be next
        return any(
            go_on(each.value, left - {each})
            for each in left
            if each.begin < latest and (each.kind == "write" or each.value == value)
        )

    return go_on(None, frozenset(each for each in history if each.outcome != "refused"))


@given(st.integers(0, 10**9))
def test_exactly_the_non_linearizable_histories_are_refused(seed: int) -> None:
    chance = random.Random(seed)  # noqa: S311 - a history, not a secret
    # No two moments are the same.
    moments = [number + 1.0 for number in range(8)]
    history = [
        write(str(number), moments[2 * number], moments[2 * number + 1], chance.choice(["done", "unknown", "refused"]))
        for number in range(3)
    ]
    for _ in range(chance.randrange(1, 6)):
        begin, end = sorted(chance.uniform(0, 10) for _ in range(2))
        history.append(read(chance.choice([None, "0", "1", "2"]), begin, end))
    assert bool(violations(history)) == (not has_valid_order(history))


def test_write_gaps_are_measured_by_clients_that_do_not_retry() -> None:
    patient = [write("1", 0, 0.1), write("2", 0.5, 0.6, "unknown"), write("2'", 1.6, 1.7, retry=True)]
    at_once = [write("1", 0, 0.1), write("2", 0.5, 0.6, "refused"), write("3", 1.0, 1.1), write("4", 1.5, 1.6)]
    hers = [replace(each, lane="a-at-once", key="h", place="a", patient=False) for each in at_once]

    summary = figures([*patient, *hers])

    assert (summary.failed, summary.failed_with_retry, list(summary.gaps)) == (1, {}, ["a"])
    assert sum(summary.errors.values()) == 1
    assert summary.gap.length == summary.gaps["a"].length == pytest.approx(1.0)
    assert violations([*patient, *hers]) == []


def test_the_summary_reports_write_gaps_and_failures() -> None:
    history = [
        write("1", 0, 0.1),
        write("2", 0.5, 2.5, "unknown"),
        write("2'", 3.5, 3.6, retry=True),
        replace(write("3", 1.0, 1.2), lane="other"),
        replace(write("4", 5, 5.1, "refused"), lane="other"),
        replace(write("4'", 6.1, 6.2, "refused", retry=True), lane="other"),
        read("2", 4, 4.1),
    ]

    summary = figures(history)

    assert (summary.writes, summary.reads, summary.failed, summary.failed_with_retry) == (3, 1, 2, {"other": 1})
    assert json.loads(json.dumps(asdict(summary)))["failed_with_retry"] == {"other": 1}, "it is kept as JSON"
    assert summary.gap.length == pytest.approx(2.4)
    assert summary.gaps["a"].length == pytest.approx(3.5)
    assert longest_gap([1.0]).length == NEVER
    assert figures(history, 3, 4.5).failed == 0


def test_gaps_include_the_time_before_the_first_write_and_after_the_last() -> None:
    early = [write(str(number), number / 10, number / 10 + 0.01) for number in range(100)]
    assert figures(early, 0, 600).gap.length == pytest.approx(590, abs=0.2)
    assert figures(early, -50, 10).gap == figures(early, -50, 10).gaps["a"]
    assert figures(early, -50, 10).gap.length == pytest.approx(50, abs=0.2)


def test_a_target_without_an_acknowledged_write_has_a_gap_as_long_as_the_load() -> None:
    none = [replace(write(f"b{number}", number, number + 0.1, "refused"), lane="b") for number in range(10)]
    assert figures([ONE, *none], 0, 10).gaps["b"].length == 10
    assert figures([ONE, *none], 11, 20).gaps["a"].length == 9, "also one that fell silent"


def test_a_retry_counts_in_the_period_of_its_first_attempt() -> None:
    trailing = [ONE, write("2", 9, 9.9, "unknown"), write("2'", 10.9, 11, "unknown", retry=True)]
    assert figures(trailing, 0, 10).failed_with_retry == {"a": 1}
    leading = [write("0", -2, -1, "unknown"), write("0'", 0.5, 0.6, "refused", retry=True), TWO]
    assert figures(leading, 0, 10).failed_with_retry == {}
