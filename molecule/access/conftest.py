"""Fixtures of the access tests."""

from __future__ import annotations

import pytest

from shared.checkin import Checkin
from shared.lab import NODES, Lab
from shared.personas import Personas


@pytest.fixture(scope="session")
def personas(lab: Lab) -> Personas:
    """All personas with their tokens. The service is configured."""
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play(*NODES, jwt=Checkin(lab).token("alice"))
    return Personas(lab)
