"""Somebody else initialises a new node before it has joined. It is named, and gets no share."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import state
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.local.cluster.ceremony import WAITING
from testkit.local.cluster.recovery import TELEMETRY
from testkit.messages import Mentions
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


def initialise_as_a_stranger(ceremony, name, threshold, shares):
    client = ceremony.client(ceremony.cluster[name], Secret("none"))
    return client.write("sys/init", {"secret_shares": shares, "secret_threshold": threshold})["keys"]


def enable_metrics(server):
    (server.directory / "server.hcl").write_text((server.directory / "server.hcl").read_text() + TELEMETRY)
    server.restart()


def read_as_active(server):
    wait_for(lambda: (state.server_of(server.socket)["autopilot"] or {}).get("nodes"), 60, "the list of members")
    return server.argument | {"vault_server_state": {"server": state.server_of(server.socket), "has_raft_data": True}}


def test_a_node_with_as_many_shares_as_the_cluster_is_named_whether_it_is_sealed_or_not(ceremony):
    first, foreign = ceremony.cluster["n1"], ceremony.api(ceremony.cluster["n3"])
    enable_metrics(first)
    ceremony.init().succeeded()
    keys = initialise_as_a_stranger(ceremony, "n3", 2, 3)
    ceremony.unseal("alice", "bob", nodes=[first.argument]).succeeded()
    nodes = [read_as_active(first), ceremony.cluster["n3"].argument]

    refused = ceremony.unseal("alice", nodes=nodes).refused()

    assert refused == Mentions("No share was sent to n3", "somebody else may have initialised n1, or n3")
    assert "wipe" not in refused
    assert foreign.seal_status().progress == 0

    for key in keys[:2]:
        ceremony.client(ceremony.cluster["n3"], Secret("none")).write("sys/unseal", {"key": key})
    wait_for(lambda: foreign.health().role == "active", 60, "the other cluster")

    assert ceremony.unseal("alice").refused() == Mentions("2 clusters", "n3 in ", "Somebody else", "No share was sent")


def test_the_first_node_is_not_blamed_if_the_other_node_is_unsealed_before_it(ceremony):
    first, waiting, foreign = ceremony.cluster.servers
    enable_metrics(foreign)
    ceremony.init().succeeded()
    waiting.kill()
    for key in initialise_as_a_stranger(ceremony, "n3", 2, 3)[:2]:
        ceremony.client(foreign, Secret("none")).write("sys/unseal", {"key": key})
    nodes = [
        first.argument | {"vault_server_state": {"has_raft_data": True}},
        waiting.argument | {"vault_server_state": WAITING},
        read_as_active(foreign),
    ]

    result = ceremony.unseal("alice", nodes=nodes)

    assert result.refused() == Mentions("No share was sent to n1", "somebody else may have initialised n3, or n1")
    assert "wipe" not in result.refused()
    assert ceremony.api(first).seal_status().progress == 0
    assert result["to_start"] == [], "n2 would join n3"
    first.kill()
    assert ceremony.unseal("alice", nodes=nodes)["to_start"] == [], "also while the first node is stopped"


def test_a_node_with_other_numbers_is_named_before_any_node_is_unsealed(ceremony):
    ceremony.init().succeeded()
    initialise_as_a_stranger(ceremony, "n3", 1, 1)

    assert ceremony.init().refused() == Mentions("If n3 is a new node, somebody else has initialised it")
