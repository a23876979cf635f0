"""A real server whose copy of the unseal bundle does not belong to its data. Two operators have one share each."""

import re

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.keys import bundle as bundles
from tests.integration.keys.test_rekey import Rekey
from tests.integration.recovery.test_lost_data import single  # noqa: F401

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
        self.on_node = bundles.parse(compared["bundle"], "")
        return self.ceremony.unseal(name, bundle=compared["bundle"], use_bundle=True, **common)

    def keys_of(self, name):
        return bundles.require(str(self.files[name])).keys


@pytest.fixture
def operators(single):  # noqa: F811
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
