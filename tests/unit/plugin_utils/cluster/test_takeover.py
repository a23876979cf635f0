"""How a rolling restart treats standbys that cannot take over."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.takeover import Standby
from ansible_collections.egi.secrets.plugins.module_utils.raft import Peer
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import rolling_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.health import AutopilotState


@pytest.mark.parametrize(("other", "stopped", "tolerance"), [(2, "a", 1), (0, "a", 0), (2, "c", 0)])
def test_standbys_with_a_missing_key_count_as_healthy_only_for_a_repair(other, stopped, tolerance):
    raft = AutopilotState(0, {name: Peer(name, healthy=name == "c") for name in "abc"})

    assert raft.for_repair([Standby("a", missing_key=2), Standby("b", missing_key=other)], stopped).tolerance == tolerance


def test_a_node_that_missed_a_key_rotation_is_restarted_first():
    state = {"server": None, "versions": {"running": "2.7.2"}, "filesystems": {}}
    common = {"vault_version": "2.7.2", "rolling_restart_takeover": {"missed_rotation": ["id-b"], "repairs": ["id-b"]}}
    hosts = [
        {"inventory_hostname": name, "vault_node_id": f"id-{name}", "vault_server_state": state | {"restart_pending": why}}
        for name, why in (("a", ["x changed"]), ("b", []), ("c", []))
    ]

    plan = rolling.plan(rolling_nodes(host | common for host in hosts))

    assert plan == ["1. b: it has missed a rotation of the encryption key", "2. a: x changed"]
