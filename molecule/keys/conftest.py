"""Fixtures of the key tests."""

from __future__ import annotations

import pytest

from shared.checkin import Checkin
from shared.lab import Lab


@pytest.fixture(scope="session", autouse=True)
def service(lab: Lab) -> None:
    """The service, configured, its first root token revoked."""
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play("deploy/config.yml", jwt=Checkin(lab).token("alice"))
