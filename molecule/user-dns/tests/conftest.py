"""The people of the story. Their hosts are deleted after each test."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from shared.lab import Lab
from shared.user_dns import User


@pytest.fixture(scope="session")
def people(lab: Lab) -> dict[str, User]:
    return {name: User(lab, name) for name in ("ada", "ben", "eve")}


@pytest.fixture
def ada(people: dict[str, User]) -> Iterator[User]:
    yield from _cleaned(people["ada"])


@pytest.fixture
def ben(people: dict[str, User]) -> Iterator[User]:
    yield from _cleaned(people["ben"])


@pytest.fixture
def eve(people: dict[str, User]) -> Iterator[User]:
    """She has no entitlements."""
    yield from _cleaned(people["eve"])


@pytest.fixture
def undo() -> Iterator[ExitStack]:
    """Repairs what a test has broken. Name it after the people, so that it runs before their hosts are deleted."""
    with ExitStack() as stack:
        yield stack


def _cleaned(user: User) -> Iterator[User]:
    yield user
    for fqdn in user.hosts():
        assert user.nic("unregister", fqdn=fqdn).status_code == 200
