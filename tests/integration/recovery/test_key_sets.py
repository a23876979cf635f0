"""A real server whose copy of the unseal bundle does not belong to its data. Two operators have one share each."""

import re
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired
from testkit.local.cluster.recovery import single
from testkit.local.cluster.rekey import Rekey

__all__ = ["single"]  # fixture

pytestmark = pytest.mark.long


class Operators:
    """Takes turns as the playbook unseal does. The sealed node has had a rekey from `old` to `new`."""

    def __init__(self, ceremony):
        self.ceremony, self.state = ceremony, {"has_raft_data": True}
        self.old = bundles.require(str(ceremony.bundle_file))
        rekey = Rekey(ceremony)
        rekey.run("alice", "bob", anew=True)
        self.on_node = self.new = bundles.parse(rekey.compare()["bundle"], "")
        self.files = {name: ceremony.controller / name / "unseal-bundle.json" for name in ("alice", "bob")}
        for file in self.files.values():
            bundles.write(file, self.new.render())
        ceremony.cluster["n1"].restart()

    def unseal(self, name, **selection):
        nodes = [self.ceremony.cluster["n1"].argument | {"vault_server_state": self.state}]
        common = {"bundle_file": str(self.files[name]), "nodes": nodes}
        compared = self.ceremony.init(node_bundles={"n1": self.on_node.render()}, for_unseal=True, **common, **selection)
        if not compared["keep_on_nodes"]:
            self.on_node = bundles.parse(compared["bundle"], "")
        return self.ceremony.unseal(name, bundle=compared["bundle"], use_bundle=True, **common)

    def keys_of(self, name):
        return bundles.require(str(self.files[name])).keys


@pytest.fixture
def operators(single):
    return Operators(single)


@pytest.mark.parametrize("cause", ["abandoned restore", "old /etc"])
def test_the_controllers_valid_keys_unseal_the_node(operators, cause):
    operators.on_node = operators.old
    if cause == "abandoned restore":
        operators.on_node = bundles.restored(operators.old, operators.new, "")
        operators.state["restored_keys"] = {"of_data": "", "left_behind": operators.old.bundle_id}

    operators.unseal("bob").succeeded()

    assert operators.unseal("alice")["active"] == "n1"
    assert operators.keys_of("bob") == operators.new.keys


@pytest.mark.parametrize("order", [("alice", "bob"), ("bob", "alice")])
def test_after_an_abandoned_restore_of_release_1_5_0_the_rejection_names_the_keys_that_work(operators, order):
    operators.on_node, file = bundles.restored(operators.old, operators.new, ""), operators.files["alice"]
    file.rename(f"{file}.1.2027-01-02@12:00:00~")
    bundles.write(file, operators.on_node.render())

    operators.unseal(order[0]).succeeded()
    (named,) = re.findall(r"operate\.unseal -e bundle_id=(\w+)", operators.unseal(order[1]).refused())

    assert operators.keys_of("bob") == operators.new.keys
    assert [operators.unseal(name, bundle_id=named)["active"] for name in order] == ["", "n1"]


def test_while_a_controller_keeps_its_keys_the_other_operations_use_the_selected_ones(single):
    """A restore has undone a rekey that only this controller knows."""
    valid = single.revoke_root("alice").succeeded()["bundle"]
    on_node = bundles.parse(valid, "")
    undone = replace(on_node, shares=on_node.shares[:2], replaces=(Retired(on_node.bundle_id, 2, 3),))
    bundles.write(single.bundle_file, undone.render())
    compared = single.init(node_bundles={"n1": valid}).succeeded().values
    assert (compared["unproven"], compared["bundle"]) == (True, valid)
    earlier = {"task_vars": {"vault_cluster_init": compared}}

    revoked = single.revoke_root("alice", **earlier).succeeded()
    assert (revoked["bundle"], revoked["unproven"]) == (valid, True)
    single.cluster["n1"].restart()
    assert single.unseal("alice", "carol", **earlier)["active"] == "n1"
    assert bundles.require(str(single.bundle_file)) == undone
