"""The status reports a valid share whose holder, or whose PGP key, the inventory lacks, and the lack of a spare share."""

import base64

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Share
from testkit.messages import Mentions
from testkit.pgp_homes import PgpHome
from testkit.unit import simulated_nodes
from testkit.unit.simulated_nodes import NODES, NOW

CHECK = "FormerShareHolder"
MESSAGE = base64.b64encode(b"\xc1 an encrypted share").decode()


@pytest.fixture(scope="module")
def keys(tmp_path_factory):
    """Name → the fingerprint and the file of a PGP key."""
    folder, home = tmp_path_factory.mktemp("pgp"), PgpHome.create()
    try:
        made = {name: home.make_key(name, encryption=None) for name in ("alice", "bob", "carol", "dan")}
        return {name: (key, str(home.export(folder / name, key))) for name, key in made.items()}
    finally:
        home.destroy()


def status(keys, declared, muted=(), holders=("alice", "bob", "carol"), **variables):
    """Return the status while `holders` and a node have shares. `declared` is operator → the owner of their key."""
    holders = {name: keys[name][0] for name in holders} | {f"node:{NODES[0]}": "F" * 40}
    shares = tuple(Share(index, *holder, MESSAGE) for index, holder in enumerate(holders.items(), 1))
    token = RootToken("alice", holders["alice"], MESSAGE, "2027-01-02T00:00:00Z")
    member = {"member": {"bundle": Bundle("test", "2027-01-01T00:00:00Z", 2, shares, token).render()}}
    variables["vault_cluster_operators"] = [
        {"name": name, "pgp_key_file": keys[owner][1] if owner else "/missing"} for name, owner in declared.items()
    ]
    return simulated_nodes.status(dict.fromkeys(NODES, member), variables=variables, mutes=muted)


def test_each_operator_with_a_share_whom_the_inventory_lacks_is_named(keys):
    (finding,) = status(keys, {"alice": "alice", "dan": "dan"}).todo

    assert (finding.check.name, finding.check.severity) == (CHECK, "warning")
    assert finding.what == Mentions("bob is not in vault_cluster_operators", "carol is not in", "egi.secrets.operate.rekey")


def test_a_replaced_key_with_a_share_is_named(keys):
    (finding,) = status(keys, {"alice": "alice", "bob": "bob", "carol": "dan"}).todo

    assert finding.what == Mentions("pgp_key_file of carol", keys["carol"][0], "egi.secrets.operate.rekey")


@pytest.mark.parametrize(
    "declared",
    [
        {"alice": "alice", "bob": "bob", "carol": "carol"},
        {"alice": "alice", "bob": "bob", "carol": "carol", "dan": "dan"},
        {"alice": "alice", "bob": "bob", "carol": None},
        {},
    ],
    ids=["the shares of a node", "a new operator", "a missing file", "no list"],
)
def test_nothing_else_counts_as_a_former_holder(keys, declared):
    assert status(keys, declared).todo == []


def test_an_old_checkout_is_not_advised_to_rekey(keys):
    behind = {"outdated": True, "message": "Your checkout is behind."}

    (finding,) = status(keys, {"alice": "alice", "bob": "bob"}, vault_config_applied_inventory=behind).todo

    assert ("Update your checkout" in finding.what, "rekey" in finding.what) == (True, False)


def test_the_warning_can_be_muted(keys):
    muted, _ = mutes.read([{"check": CHECK, "until": "2027-01-30", "reason": "Bob is away"}], {}, NOW)

    found = status(keys, {"alice": "alice", "bob": "bob"}, muted)

    assert (found.verdict, [finding.check.name for finding, _ in found.muted]) == ("ok", [CHECK])


def test_two_of_two_shares_are_a_warning_that_can_be_muted(keys):
    """The share of the node does not count."""
    two = {"alice": "alice", "bob": "bob"}
    muted, _ = mutes.read([{"check": "NoSpareShare", "until": "2027-01-30", "reason": "Dan starts soon"}], {}, NOW)

    (finding,) = status(keys, two, holders=two).todo

    assert (finding.check.name, finding.check.severity) == ("NoSpareShare", "warning")
    assert finding.what == Mentions("2 of the operators' 2 shares", "one lost PGP key", "Add an operator")
    assert status(keys, two, muted, holders=two).verdict == "ok"
