"""The users of the scenario. They get new access tokens for each test, and their hosts are deleted after it."""

from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.user_dns import User


@pytest.fixture
def ada(lab: Lab) -> Iterator[User]:
    yield from _cleaned(User(lab, "ada"))


@pytest.fixture
def ben(lab: Lab) -> Iterator[User]:
    yield from _cleaned(User(lab, "ben"))


@pytest.fixture
def eve(lab: Lab) -> Iterator[User]:
    """A user without entitlements."""
    yield from _cleaned(User(lab, "eve"))


@pytest.fixture
def undo() -> Iterator[ExitStack]:
    """Repairs what a test has broken. List it after the user fixtures, so that it runs before their hosts are deleted."""
    with ExitStack() as stack:
        yield stack


def _cleaned(user: User) -> Iterator[User]:
    yield user
    for fqdn in user.hosts():
        assert user.nic("unregister", fqdn=fqdn).status_code == 200
