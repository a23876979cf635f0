"""Fixtures of the access tests."""

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.lab.personas import Personas


@pytest.fixture(scope="module")
def personas(lab: Lab) -> Personas:
    """All personas with their tokens. The service is configured. Each file gets new tokens: some last only 20 minutes."""
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play("deploy/config.yml", jwt=Checkin(lab).token("alice"))
    return Personas(lab)
