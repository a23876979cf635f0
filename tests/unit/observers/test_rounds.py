"""The capacity benchmark compares fairly on a machine whose speed changes."""

import itertools
import json

import pytest

from bench.capacity import compare
from bench.rounds import alternate, summary


def test_cases_take_turns_and_every_second_round_is_reversed() -> None:
    clock = itertools.count()
    runs = alternate(dict.fromkeys("abc", lambda: {"at": next(clock)}), 3)

    assert {name: [run["at"] for run in each] for name, each in runs.items()} == {
        "a": [0, 5, 6],
        "b": [1, 4, 7],
        "c": [2, 3, 8],
    }


def test_a_ratio_compares_runs_of_the_same_round() -> None:
    """The ratio of the medians would be 0.5."""
    found = summary([{"rate": 80}, {"rate": 500}, {"rate": 900}], [{"rate": 100}, {"rate": 2000}, {"rate": 1000}])

    assert found == {
        "rate": {"median": 500, "lowest": 80, "highest": 900},
        "ratio": {"median": 0.8, "lowest": 0.25, "highest": 0.9},
    }


def test_alternating_rounds_cancel_out_a_slowdown_of_the_machine(capsys: pytest.CaptureFixture[str]) -> None:
    speed = (1000 * 0.9**number for number in itertools.count())
    cases = {"bare": lambda: {"rate": next(speed)}, "service": lambda: {"rate": 0.5 * next(speed)}}

    bare, service = compare(cases, {"service": "bare"}, 6)

    assert service["ratio"] == {"median": 0.5, "lowest": 0.45, "highest": 0.56}
    assert ("ratio" in bare, len(bare["runs"])) == (False, 6)
    assert json.loads(capsys.readouterr().out.splitlines()[1])["ratio"] == service["ratio"]
