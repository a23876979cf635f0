"""Validation of a load test: it fails if a program or a lane (one sequential client) stopped early."""

from collections.abc import Sequence
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from testkit.lab.load import Load, assert_served, count_interruptions, longest_interruption
from testkit.lab.observers import Operation
from testkit.lab.request_history import Figures, Gap, Request
from testkit.on_hosts.workload_client import keys

BEGIN, END = 100.0, 130.0
LANES = {"vault-a": True, "vault-b": True, "vault-a-at-once": False, "vault-b-at-once": False}


def write(lane: str, begin: float, outcome: str = "done") -> Request:
    place, patient = lane.removesuffix("-at-once"), LANES[lane]
    return Request(lane, "write", f"{lane}-0", f"{lane}:{begin}", begin, begin + 0.01, outcome, place=place, patient=patient)


def with_last_reads(work: Sequence[Request]) -> list[Request]:
    there = {request.key: request.value for request in work if request.done}
    return [
        *work,
        *(
            Request(lane, "read", key, there.get(key), END + 1, END + 1.01, "done", last=True)
            for lane in LANES
            if LANES[lane]
            for key in keys(LANES)
        ),
    ]


WORK = [write(lane, BEGIN + number) for lane in LANES for number in range(31)]
COMPLETE_HISTORY = with_last_reads(WORK)


def load(requests: Sequence[Request], status: int = 0, said: str = "") -> Load:
    lab: Any = SimpleNamespace(addresses={"vault-a": "192.0.2.1", "vault-b": "192.0.2.2"}, nodes=["vault-a", "vault-b"])
    one = Load(lab, name=False, ca="PEM")
    one.requests, one.status, one.stderr, one.marks = list(requests), status, said, [("begin", BEGIN), ("end", END)]
    return one


def test_a_load_that_worked_until_the_end_passes() -> None:
    assert load(COMPLETE_HISTORY).assert_sound().writes == len(LANES) * 31


def test_crashed_programs_are_reported() -> None:
    with pytest.raises(AssertionError, match="ended with 1: one broke down"):
        load(COMPLETE_HISTORY, status=1, said="one broke down").assert_sound()


def test_a_client_that_stopped_early_is_reported() -> None:
    work = [request for request in WORK if request.lane != "vault-b-at-once" or request.end < END - 15]
    with pytest.raises(AssertionError, match="stopped before the end: vault-b-at-once"):
        load(with_last_reads(work)).assert_sound()


def test_a_client_that_only_reads_at_the_end_counts_as_stopped_early() -> None:
    work = [request for request in WORK if request.lane != "vault-b" or request.end < END - 15]
    with pytest.raises(AssertionError, match=r"stopped before the end: vault-b\."):
        load(with_last_reads(work)).assert_sound()


def test_a_target_without_writes_is_reported() -> None:
    refused = [replace(request, outcome="refused") if request.place == "vault-b" else request for request in WORK]
    with pytest.raises(AssertionError, match="No write was acknowledged at: vault-b"):
        load(with_last_reads(refused)).assert_sound()


def test_a_target_that_is_down_at_the_end_does_not_count_as_stopped_early() -> None:
    down = [
        replace(request, outcome="refused") if request.place == "vault-b" and request.end > END - 20 else request
        for request in WORK
    ]
    assert load(with_last_reads(down)).assert_sound().failed == 21


def test_a_key_missing_from_the_final_reads_is_reported() -> None:
    missing = [
        request
        for request in COMPLETE_HISTORY
        if (request.lane, request.key, request.last) != ("vault-b", "vault-a-at-once-2", True)
    ]
    with pytest.raises(AssertionError, match="Not read at the end, 1 in all: vault-a-at-once-2 by vault-b"):
        load(missing).assert_sound()


def test_a_read_during_the_load_does_not_count_as_a_final_read() -> None:
    early = [replace(request, last=False) if request.key == "vault-a-2" else request for request in COMPLETE_HISTORY]
    with pytest.raises(AssertionError, match="vault-a-2 by vault-a, vault-a-2 by vault-b"):
        load(early).assert_sound()


def test_a_target_that_was_down_for_too_long_is_reported() -> None:
    early = [
        replace(request, outcome="refused")
        if request.place == "vault-b" and BEGIN + 2 < request.begin < END - 5
        else request
        for request in WORK
    ]
    one = load(with_last_reads(early))
    with pytest.raises(AssertionError, match=r"longer than 20 s at: vault-b for 23\.0 s from 2\.0 s on\."):
        one.assert_sound(longest_down=20)
    assert one.assert_sound(longest_down=None) == one.assert_sound(longest_down=25) == one.assert_sound()


def test_a_target_that_responded_only_once_is_reported() -> None:
    once = [
        replace(request, outcome="refused") if request.place == "vault-b" and request.begin > BEGIN else request
        for request in WORK
    ]
    one = load(with_last_reads([*once, *(write(lane, END + 70) for lane in LANES if "vault-a" in lane)]))
    one.marks = [("begin", BEGIN), ("end", END + 71)]
    one.requests = [
        replace(request, begin=END + 75, end=END + 75.1) if request.last else request for request in one.requests
    ]
    one.requests += [write(lane, END + 70.5, "refused") for lane in LANES if "vault-b" in lane]
    with pytest.raises(AssertionError, match=r"longer than 90 s at: vault-b for 101\.0 s"):
        one.assert_sound()


def figures_with_gaps(together: float, **places: float) -> Figures:
    gaps = {place: Gap(0.0, length) for place, length in places.items()}
    return Figures(writes=1, reads=1, failed=0, failed_with_retry={}, gap=Gap(0.0, together), gaps=gaps)


def test_an_outage_of_all_nodes_or_of_the_generic_name_is_reported() -> None:
    assert_served(figures_with_gaps(29, infn=50, name=29))
    assert_served(figures_with_gaps(29, infn=50))
    with pytest.raises(AssertionError, match=r"anywhere for 31\.0 s"):
        assert_served(figures_with_gaps(31, infn=31, name=31))
    with pytest.raises(AssertionError, match=r"through the name for 31\.0 s"):
        assert_served(figures_with_gaps(1, infn=2, name=31))


@pytest.mark.parametrize(
    ("error", "other", "expected"),
    [("HTTP 503", "done", True), ("HTTP 503", "refused", False), ("TimeoutError: timed out", "done", False)],
    ids=["one node is sealed", "an election", "a busy machine"],
)
def test_a_request_counts_as_rejected_only_while_the_cluster_is_available(error: str, other: str, expected: bool) -> None:
    first = replace(write("vault-a", BEGIN + 1, "refused"), error=error)
    second = replace(write("vault-a", BEGIN + 2, "refused"), error=error, retry=True)
    others = [write("vault-b", BEGIN), write("vault-b", BEGIN + 1.5, other), write("vault-b", BEGIN + 3)]
    assert load([first, second, *others]).turned_away() == [second] * expected


@pytest.mark.parametrize(("seconds", "count", "longest"), [("....", 0, 0), (".xx..xxxx.", 2, 3), (".ttttt", 0, 4)])
def test_timeouts_lengthen_an_interruption_but_do_not_count_as_one(seconds, count, longest):
    errors = {".": "", "x": "HTTP 500", "t": "TimeoutError"}
    operations = [Operation(at, 0, "", errors[each], 0, "", errors[each]) for at, each in enumerate(seconds)]

    assert count_interruptions(operations) == count
    assert longest_interruption(operations) == longest
