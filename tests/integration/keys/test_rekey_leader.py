"""Tests how a rekey makes a safe node active, although Raft chooses the successor of a node that steps down.

A node is safe for a rekey if it initialised the cluster, or was started with the cluster's data.
"""

import re
import time
from itertools import pairwise

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import leadership
from testkit.local.cluster.rekey import running

__all__ = ["running"]  # fixture

pytestmark = pytest.mark.long


def test_precheck_asks_for_a_restart_only_if_a_rekey_is_needed_and_no_node_is_safe(running):
    leader = running.leader()

    for reason in ({"threshold": 3}, {"anew": True}):
        refused = running.step("check", safe_nodes=[], **reason).refused()
        assert re.search(r"`systemctl restart openbao.service` on (\w+)", refused)[1] in set(running.names) - {leader}
    for allowed in ({"safe_nodes": []}, {"safe_nodes": ["n3"], "anew": True}):
        assert not running.step("check", **allowed).succeeded()["changed"]
    assert running.leader() == leader


def test_advice_to_rekey_is_suppressed_during_a_rekey(running):
    assert "operate.rekey" in running.compare(threshold=3).warnings
    assert "operate.rekey" not in running.compare(threshold=3, in_rekey=True).warnings


# This test is last, because it leaves n1 stopped.
def test_the_rekey_suggests_another_node_if_raft_never_elects_the_safe_one(running, monkeypatch):
    """n1 simulates a distant site: it is a standby and the first voter, but its log is behind at each step-down."""
    if running.leader() == "n1":
        running.step_down()
    request, requested = leadership._request_step_down, []

    def without_n1(server):
        running.cluster["n1"].kill()
        requested.append((server.node.name, time.monotonic()))
        request(server)

    monkeypatch.setattr(leadership, "_request_step_down", without_n1)

    refused = running.step("begin", threshold=3, safe_nodes=["n1"]).refused()

    running.cluster["n1"].restart()
    running.ceremony.unseal("alice", "bob").succeeded()
    named = re.search(r"`systemctl restart openbao.service` on (\w+)", refused)[1]
    assert {named, running.leader()} == {"n2", "n3"}
    # Step-downs must be 10 s apart. Otherwise the leadership returns to a node that cannot become active yet, and users must
    # wait for it.
    assert min(later - first for (one, first), (other, later) in pairwise(requested) if one != other) >= 10
    begun = running.step("begin", threshold=3, safe_nodes=["n1", named]).succeeded()
    assert f"{named} was made active" in begun["messages"][0]
