"""Fixtures of all stories."""

from __future__ import annotations

import os

import pytest

from shared.checkin import Checkin
from shared.lab import Lab

# Stories and files that can follow each other on the same hosts, as in the story `short`.
ORDER = {"cluster": 1, "test_00_hand_over.py": 2, "test_00_deploy.py": 3, "access": 4, "failover": 5, "short": 6}


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Sort the tests, and leave out those marked `long` unless LONG=1 is set, as in `make test-full`."""
    items.sort(key=lambda item: ORDER.get(item.path.name) or ORDER.get(item.path.parents[1].name, 0))
    if not os.environ.get("LONG"):
        config.hook.pytest_deselected(items=[item for item in items if item.get_closest_marker("long")])
        items[:] = [item for item in items if not item.get_closest_marker("long")]


@pytest.fixture(scope="session")
def lab() -> Lab:
    """The lab of the story."""
    return Lab()


@pytest.fixture
def jwt(lab: Lab) -> str:
    """Alice's access token. Each test gets a new one: it lasts for an hour, and a story can take longer."""
    return Checkin(lab).token("alice")
