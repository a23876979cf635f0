"""All tests share one installation: the collection from a package, with the newest ansible-core, in a cloud's network."""

from collections.abc import Iterator

import pytest

from testkit.lab import ubuntu
from testkit.lab.cloud import JUMP_HOST, CloudLab
from testkit.lab.controller import Controller
from testkit.lab.new_operators import BEHIND_NAT, UBUNTU, controller_with_inventory
from testkit.stand_ins.heartbeats import Receiver, receiving


@pytest.fixture(scope="session")
def lab() -> CloudLab:
    return CloudLab()


@pytest.fixture(scope="session")
def receiver(lab: CloudLab) -> Iterator[Receiver]:
    with receiving(f"{lab.subnet}.1", lab.nodes) as running:
        yield running


@pytest.fixture(scope="session")
def controller(lab: CloudLab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Controller]:
    """The nodes' names have AAAA records. One node is behind a floating address that it cannot reach, and a jump host."""
    ubuntu.imitate(lab, UBUNTU)
    lab.move_to_a_cloud(BEHIND_NAT)
    for one in controller_with_inventory(lab, tmp_path_factory, "package", newest=True):
        one.jump(BEHIND_NAT, over=JUMP_HOST)
        yield one
