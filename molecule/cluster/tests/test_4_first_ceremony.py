"""Failures in the first key ceremony: a node is unreachable, or the playbook is killed during initialisation.

The scenario `every-kill` kills the playbook after each change.
tests/integration/keys/test_ceremony.py has the other refusals.
"""

from collections.abc import Iterator

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.refusals import refused
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def waiting(lab: Lab) -> None:
    """Running servers that are not initialised."""
    lab.wipe()
    for node in lab.nodes:
        lab.ssh(node, "systemctl enable --quiet --now openbao")
    wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 501 for node in lab.nodes), 60, "three servers")


def test_initialisation_is_refused_while_a_node_is_unreachable(lab: Lab, waiting: None) -> None:
    cut = "table inet scenario { chain in { type filter hook input priority -300; tcp dport 8200 drop; }; }"
    lab.ssh("vault-ifca", f"echo '{cut}' | nft -f -")
    try:
        refused(lab, says=["vault-ifca", "8200"])
        assert lab.api("vault-iisas", "GET", "sys/health").status == 501
    finally:
        lab.ssh("vault-ifca", "nft delete table inet scenario")


@pytest.fixture
def bare(lab: Lab) -> Iterator[None]:
    """Servers without a cluster."""
    lab.wipe()
    yield


def test_after_a_kill_during_initialisation_the_shares_exist_or_are_reported_lost(lab: Lab, bare: None) -> None:
    """Kill the playbook as soon as the server is initialised, which may be before the unseal bundle is saved."""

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
