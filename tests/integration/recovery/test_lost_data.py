"""Real servers after an abandoned restore, with an empty disk, and with an old Raft log."""

import shutil
from contextlib import suppress

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import NodeError
from ansible_collections.egi.secrets.plugins.module_utils.node import raft_index
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from testkit.local.cluster.recovery import single
from testkit.local.cluster.rekey import Rekey
from testkit.waiting import wait_for

__all__ = ["single"]  # fixture

pytestmark = pytest.mark.long


def test_a_node_is_unsealed_after_an_abandoned_restore_even_if_no_archive_can_be_written(single):
    file, rekey = single.bundle_file, Rekey(single)
    old = bundles.require(str(file))
    rekey.run("alice", "bob", anew=True)
    bundles.write(file, bundles.restored(old, bundles.require(str(file)), "").render())
    bundles.retired_file(file, old.bundle_id).unlink()
    bundles.retired_file(file, old.bundle_id).mkdir()
    single.cluster["n1"].restart()

    result = single.unseal("alice", "bob", bundle=rekey.compare(for_unseal=True)["bundle"], use_bundle=True).succeeded()

    assert (result["active"], single.bundle["bundle_id"]) == ("n1", old.bundle_id)


def test_the_last_raft_entry_is_read_from_the_disk(single):
    server = single.cluster["n1"]
    client, log = single.client(server), server.directory / "raft/raft/raft.db"
    for number in range(150):
        client.write("cubbyhole/filler", {"value": "x" * 60 * number})
    index = single.api(server).raft_index()
    server.restart()

    assert raft_index.last_index(log) == index
    for content in (log.read_bytes()[:8192], b"x" * 8192, b""):
        server.kill()
        log.write_bytes(content)
        assert raft_index.last_index(log) is None


def test_a_voter_with_an_empty_disk_gets_no_share_while_the_members_are_unknown(ceremony):
    ceremony.stand_up()
    cluster = ceremony.cluster
    cluster["n3"].kill()
    shutil.rmtree(cluster["n3"].directory / "raft")
    (cluster["n3"].directory / "raft").mkdir()
    for name in ("n2", "n3"):
        cluster[name].restart()
    states = [None, {"has_raft_data": True}, {"has_raft_data": False}]
    nodes = [node | {"vault_server_state": state} for node, state in zip(cluster.arguments, states, strict=True)]

    result = ceremony.unseal("alice", "bob", nodes=nodes)

    assert "No share was sent to n3" in result.refused()
    assert [(node["sealed"], node["progress"]) for node in result["nodes"]] == [(False, 0), (False, 0), (True, 0)]

    def is_removed():  # the two voters can hold another election right after the unseal
        with suppress(NodeError):
            ceremony.client(cluster["n1"]).write("sys/storage/raft/remove-peer", {"server_id": "n3"})
            return True
        return False

    wait_for(is_removed, 60, "the removal of n3")
    cluster["n3"].restart()
    assert not ceremony.unseal("alice", "bob", nodes=nodes, new_members=["n3"]).succeeded()["nodes"][2]["sealed"]
