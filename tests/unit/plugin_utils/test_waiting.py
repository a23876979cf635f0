"""Waits have a time limit and report what they wait for."""

import time

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.waiting import Wait


@pytest.fixture
def now(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """A clock that only the test advances."""
    time_of_test = [1000.0]
    monkeypatch.setattr(time, "monotonic", lambda: time_of_test[0])
    return time_of_test


def duration(now: list[float], wait: Wait, *, possible: bool) -> float:
    """Wait for something that never happens, and return the seconds until the wait is over."""
    started = now[0]
    while not wait.is_over("vault-infn has not caught up.", possible=possible):
        now[0] += 1.0
    return now[0] - started


def test_the_timeout_is_shortened_if_the_condition_cannot_be_met(now: list[float]) -> None:
    assert duration(now, Wait(300.0), possible=True) == 300.0
    assert duration(now, Wait(300.0), possible=False) == 60.0
    assert duration(now, Wait(0.0), possible=True) == 0.0


def test_a_wait_reports_what_is_missing(now: list[float], capsys: pytest.CaptureFixture[str]) -> None:
    duration(now, Wait(40.0), possible=True)
    lines = capsys.readouterr().err.splitlines()
    assert lines[0] == "Waiting for 5 s, at most 40 s: vault-infn has not caught up."
    assert len(lines) == 3
