"""Fixtures for the tests of the health checks."""

import pytest

from testkit.stand_ins.heartbeats import receiving
from testkit.unit.simulated_nodes import NODES, Heartbeats


@pytest.fixture(params=[(), ("service", "warning")], ids=["three URLs", "five URLs"])
def new(request, tmp_path, monkeypatch):
    with receiving("127.0.0.1", [*NODES, *request.param]) as receiver:
        yield Heartbeats(receiver, tmp_path, monkeypatch)


@pytest.fixture
def nodes(new):
    assert new.silent(2) == set()
    return new
