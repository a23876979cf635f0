"""The first ceremony: a node that is down, and a run that is killed while the server responds.

The scenario `every-kill` kills it after each change. tests/integration/keys/test_ceremony.py has the other refusals.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from shared.lab import Lab, wait_for
from shared.refused import refused

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def waiting(lab: Lab) -> None:
    """Running servers that are not initialised."""
    lab.wipe()
    for node in lab.nodes:
        lab.ssh(node, "systemctl enable --quiet --now openbao")
    wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 501 for node in lab.nodes), 60, "three servers")


def test_one_member_down_at_the_first_initialisation(lab: Lab, waiting: None) -> None:
    cut = "table inet story { chain in { type filter hook input priority -300; tcp dport 8200 drop; }; }"
    lab.ssh("vault-ifca", f"echo '{cut}' | nft -f -")
    try:
        refused(lab, says=["vault-ifca", "8200"])
        assert lab.api("vault-iisas", "GET", "sys/health").status == 501
    finally:
        lab.ssh("vault-ifca", "nft delete table inet story")


@pytest.fixture
def bare(lab: Lab) -> Iterator[None]:
    """Servers without a cluster."""
    lab.wipe()
    yield


def test_killed_in_the_middle_of_the_initialisation(lab: Lab, bare: None) -> None:
    """The controller is killed when the server is initialised. The bundle exists, or the next run reports its loss."""

    def initialised(header: str, _: int) -> bool:
        if "initialise a new cluster" not in header:
            return False
        wait_for(lambda: bool(lab.api("vault-iisas", "GET", "sys/init").body.get("initialized")), 20, "sys/init")
        return True

    killed = lab.kill_at("deploy/vault.yml", initialised)
    assert killed.returncode < 0, killed.output[-3000:]
    run = lab.run("deploy/vault.yml")
    if run.returncode == 0:
        assert lab.clear_shares()
    else:
        assert "empty its Raft directory" in run.text
