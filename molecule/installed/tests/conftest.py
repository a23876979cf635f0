"""Fixtures: a lab with a cloud's network, and a receiver for the heartbeats that the example inventory configures."""

from collections.abc import Iterator

import pytest

from testkit.lab.cloud import CloudLab
from testkit.stand_ins.heartbeats import Receiver, receiving


@pytest.fixture(scope="session")
def lab() -> CloudLab:
    return CloudLab()


@pytest.fixture(scope="module")
def receiver(lab: CloudLab) -> Iterator[Receiver]:
    with receiving(f"{lab.subnet}.1", lab.nodes) as running:
        yield running
