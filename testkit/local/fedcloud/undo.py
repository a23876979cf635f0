"""Reads the journals and the copies of `fedcloud secret undo`."""

import json
import time
from types import SimpleNamespace

import pytest


def journals(user):
    return sorted(user.home.glob(".config/fedcloud/undo/*"))


def lockers(user):
    events = [json.loads(line) for file in journals(user) for line in file.read_text().splitlines()]
    return [event["locker"] for event in events if "locker" in event]


def to_lockers(requests):
    return [path for _, path in requests if path.startswith("cubbyhole/")]


def listed_copies(user, path):
    """Return the ID and the key names of each copy."""
    rows = [line.split("  ") for line in user.runs("undo", "--list", path).splitlines()[1:]]
    return [(row[0], row[-1]) for row in rows]


@pytest.fixture(autouse=True)
def pauses(monkeypatch):
    """The pauses between retries. They advance a simulated clock, and take no time."""
    taken = []
    clock = SimpleNamespace(time=time.time, sleep=taken.append, monotonic=lambda: sum(taken))
    monkeypatch.setattr("egi_secrets_client.store.undo_copies.time", clock)
    return taken
