"""Tests rekeying on real servers: operators who take turns, interruptions, node outages, and leader changes."""

import base64
import itertools
import json
from pathlib import Path
from typing import Any

import pytest

from testkit.local.cluster.rekey import INIT, STEPS, Rekey, running
from testkit.local.interrupt import interrupted
from testkit.local.plugins import run_plugin
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

__all__ = ["running"]  # fixture

pytestmark = pytest.mark.long


@pytest.fixture
def rekey(running: Rekey) -> Rekey:
    """All nodes unsealed, no rekey in progress, and 2 of 3 shares of alice, bob and carol."""
    for server in running.cluster.servers:
        if server.process is None or server.process.poll() is not None:
            server.restart()
    running.compare()
    running.ceremony.unseal("alice", "bob", "carol").succeeded()
    running.operators = running.ceremony.operators
    running.run("alice", "bob", "carol")
    wait_for(lambda: json.loads(running.compare()["bundle"]).get("previous") is None, 60)
    assert running.bundle.get("pending") is None
    return running


def test_nothing_changes_if_the_keys_match_the_inventory(rekey: Rekey) -> None:
    before = rekey.ceremony.bundle_file.read_text()
    assert "The keys match the inventory" in rekey.run("alice", "bob")
    assert rekey.ceremony.bundle_file.read_text() == before
    assert not rekey.step("begin", "alice").succeeded()["changed"]


def test_operators_in_turn_change_the_threshold(rekey: Rekey) -> None:
    old = rekey.bundle
    predicted = rekey.step("begin", "alice", threshold=3, check_mode=True).succeeded()
    assert predicted["changed"]
    assert rekey.bundle == old

    alice = rekey.run("alice", threshold=3)
    assert "The rekey needs 1 more share of 2: bob or carol can supply it" in alice
    assert rekey.bundle["threshold"] == 2
    again = rekey.run("alice", threshold=3)
    assert "needs 1 more share of 2" in again

    bob = rekey.run("bob", threshold=3)
    assert "The verification of the new shares needs 2 more shares of 3: alice or carol" in bob
    assert rekey.bundle["pending"]["shares"]
    assert rekey.bundle["threshold"] == 2

    assert "needs 1 more share of 3: bob or carol" in rekey.run("alice", threshold=3)
    assert not rekey.bundle["pending"]["closing"]
    carol = rekey.run("carol", threshold=3)
    assert "3 of 3 unseal the cluster from now on" in carol
    assert "All members have the new keys" in carol
    new = rekey.bundle
    assert (new["threshold"], new["pending"], new["previous"]) == (3, None, None)
    assert new["root_token"] == old["root_token"]
    retired = rekey.ceremony.bundle_file.with_name(f"unseal-bundle.retired-{old['bundle_id'][:12]}.json")
    assert json.loads(retired.read_text())["bundle_id"] == old["bundle_id"]
    assert rekey.step("begin", "alice", threshold=3).succeeded()["retired"] == retired.read_text()  # for nodes that lack it
    # A standby reports the old threshold until it restarts. It must not be mistaken for a node of another cluster.
    rekey.compare(threshold=3)
    assert rekey.unseals("n2", "alice", "bob", "carol")
    rekey.run("alice", "bob", "carol")


def test_an_operator_is_replaced(rekey: Rekey, tmp_path: Path) -> None:
    dora = PgpHome.create()
    try:
        dora.make_key("dora")
        rekey.ceremony.people["dora"] = dora
        key = dora.export(tmp_path / "dora.asc")
        rekey.operators = [*rekey.ceremony.operators[:2], {"name": "dora", "pgp_key_file": str(key), "shares": 1}]
        assert "The verification of the new shares needs" in rekey.run("bob", "carol")
        assert "The new shares are valid" in rekey.run("dora", "bob")
        assert [share["operator"] for share in rekey.bundle["shares"]] == ["alice", "bob", "dora"]
        follower = next(name for name in rekey.names if name != rekey.leader())
        assert not rekey.unseals(follower, "bob", "carol")
        rekey.ceremony.unseal("dora").succeeded()
        assert rekey.ceremony.api(rekey.cluster[follower]).seal_status().sealed is False
        rekey.run("alice", "dora")
    finally:
        rekey.operators = rekey.ceremony.operators
        rekey.run("alice", "bob", "dora")
        del rekey.ceremony.people["dora"]
        dora.destroy()


def test_a_new_key_of_the_same_operator_needs_a_rekey_and_new_backup_keys(rekey: Rekey) -> None:
    alice, bob, carol = rekey.operators
    rekey.operators = [alice, bob | {"pgp_key_file": carol["pgp_key_file"]}, carol | {"pgp_key_file": bob["pgp_key_file"]}]

    warnings = rekey.compare().warnings

    assert [name for name in ("alice", "bob", "carol") if f"of {name} has a new key" in warnings] == ["bob", "carol"]
    assert "run egi.secrets.deploy.backup" in rekey.run("alice", "bob")
    assert "has a new key" not in rekey.compare().warnings

    rekey.operators = [alice, bob, carol]
    deployed = {"__backup_recipients": {"recipients": {"alice": "key"}, "problems": []}}
    messages = rekey.run("alice", "bob", "carol", nodes=[node | deployed for node in rekey.cluster.arguments])
    assert ("The new shares are valid" in messages, "deploy.backup" in messages) == (True, False)


def test_a_key_that_cannot_encrypt_is_refused_before_the_rekey(rekey: Rekey, tmp_path: Path) -> None:
    eve = PgpHome.create()
    try:
        eve.make_key("eve", encryption=None)
        key = eve.export(tmp_path / "eve.asc")
        operators = [*rekey.ceremony.operators[:2], {"name": "eve", "pgp_key_file": str(key), "shares": 1}]
        assert "no encryption subkey" in rekey.step("begin", "alice", operators=operators).refused()
        short = rekey.step("begin", "alice", threshold=3, key_min_days=9999).refused()
        assert "The old shares are still valid" in short
    finally:
        eve.destroy()
    assert not (rekey.client(rekey.leader()).read(INIT) or {})["started"]
    assert "OIDC_ACCESS_TOKEN" in rekey.step("begin", "alice", token="").refused()


@pytest.mark.parametrize("lost", [False, True])
@pytest.mark.parametrize("after", STEPS)
def test_the_next_operator_continues_after_an_interrupted_step(rekey: Rekey, after: str, lost: bool) -> None:
    """If `lost` is true, the controller is lost before it distributes the new bundle. The nodes' copies must suffice."""
    old = rekey.bundle["bundle_id"]
    rekey.compare()
    for step in STEPS[: STEPS.index(after) + 1]:
        before = dict(rekey.copies)
        result = rekey.step(step, "alice", "bob", anew=True).succeeded()
        rekey.copies = dict.fromkeys(rekey.copies, result["bundle"])
    if lost:
        rekey.copies = before
        rekey.ceremony.bundle_file.unlink()  # the next operator's controller has no bundle
    messages = rekey.run("bob", "carol", anew=after != "close")
    if after == "close" and lost:  # the threshold is unchanged, so it does not show which shares are valid
        assert "to find out which shares are valid" in messages
    assert rekey.bundle["bundle_id"] != old
    assert rekey.bundle["pending"] is None
    assert rekey.unseals(next(name for name in rekey.names if name != rekey.leader()), "alice", "carol")


def test_an_operator_whose_run_was_killed_continues_the_rekey_that_another_has_started_since(rekey: Rekey) -> None:
    file = rekey.ceremony.bundle_file
    rekey.run("alice", anew=True)
    of_alice = file.read_text()
    rekey.step("give", "bob").succeeded()  # killed before the nodes get the new shares
    of_bob = file.read_text()
    file.write_text(of_alice)
    assert "The response with the new shares was lost" in rekey.run("alice")
    file.write_text(of_bob)

    messages = rekey.run("bob")

    assert "unknown rekey" not in messages
    assert "The new shares are valid" in rekey.run("alice")


def test_the_rekey_restarts_when_another_node_becomes_active(rekey: Rekey) -> None:
    old = rekey.bundle["bundle_id"]
    rekey.run("alice", anew=True)
    rekey.step_down()
    messages = rekey.run("bob")
    assert "lost the attempt" in messages
    assert "needs 1 more share of 2: alice or carol" in messages
    rekey.run("carol", steps=STEPS[:1], anew=True)
    rekey.step_down()  # between two steps of a run, which must report this
    messages = rekey.run("carol", steps=STEPS[1:])
    assert "lost the attempt" in messages or "a different rekey attempt" in messages, (
        "the active node may have Alice's attempt"
    )
    assert "Run egi.secrets.operate.rekey again." in messages
    rekey.run("bob")
    rekey.run("alice")  # the server makes the new shares, and gets one for the verification
    rekey.step_down()
    rekey.run("alice", "bob")
    assert rekey.bundle["bundle_id"] != old
    assert rekey.bundle["pending"] is None


def test_a_re_elected_node_still_has_its_rekey_attempt(rekey: Rekey) -> None:
    """OpenBao keeps an attempt with its shares in the memory of a node that steps down."""
    first = rekey.leader()
    rekey.run("alice", anew=True)
    rekey.step_down()
    rekey.run("bob")  # starts an attempt on the new active node, which the bundle now records
    while rekey.leader() != first:
        rekey.step_down()
    messages = rekey.run("carol")
    assert "from the last time that it was active" in messages
    assert "needs 1 more share of 2: alice or bob" in messages, "the new attempt does not have Alice's share"
    rekey.run("alice", "bob")
    assert rekey.bundle["pending"] is None


@pytest.mark.parametrize("arrived", [False, True])
def test_resumed_rekey_detects_whether_the_server_received_the_last_share(rekey: Rekey, arrived: bool) -> None:
    """The threshold is the same before and after, so only a complete set of shares shows which ones are valid."""
    old = rekey.bundle["bundle_id"]
    rekey.run("alice", "bob", steps=STEPS[:3], anew=True)
    assert rekey.bundle["pending"]["closing"]
    if arrived:
        text = rekey.ceremony.bundle_file.read_text()
        rekey.step("close", "alice", "bob").succeeded()
        rekey.ceremony.bundle_file.write_text(text)  # as after an interruption before the response
    rekey.step_down()
    messages = rekey.run("alice")
    assert "The check whether the new shares are valid needs 1 more share of 2" in messages
    messages = rekey.run("bob")
    if arrived:
        assert "The new shares are valid: 2 of 3" in messages
    else:
        assert "refused the new shares that were submitted so far" in messages
        assert "The check whether the old shares are valid needs 1 more share of 2: alice or carol" in messages
        assert rekey.bundle["pending"]["closing"]
        assert "The verification of the new shares needs 1 more share of 2" in rekey.run("alice")  # a new set
        assert "The new shares are valid: 2 of 3" in rekey.run("carol")
    assert rekey.bundle["bundle_id"] != old
    assert rekey.bundle["pending"] is None
    assert rekey.unseals(next(name for name in rekey.names if name != rekey.leader()), "alice", "carol")


def test_wrong_share_restarts_the_validity_check_without_losing_keys(rekey: Rekey) -> None:
    """The new shares are already valid, but the first check of them fails because somebody submits a wrong share."""
    rekey.run("alice", "bob", steps=STEPS[:3], anew=True)
    text = rekey.ceremony.bundle_file.read_text()
    new = rekey.step("close", "alice", "bob").succeeded()["bundle_id"]
    rekey.ceremony.bundle_file.write_text(text)
    rekey.run("alice", steps=STEPS[:1])
    proof = rekey.bundle["pending"]["proof"]["nonce"]
    wrong = rekey.ceremony.wrong_share.reveal()
    rekey.client(rekey.leader()).write("sys/rotate/root/update", {"key": wrong, "nonce": proof})
    assert "refused the new shares" in rekey.run("alice")
    assert "refused the old shares" in rekey.run("bob")
    assert "The new shares are valid: 2 of 3" in rekey.run("carol")
    assert rekey.bundle["bundle_id"] == new
    assert rekey.bundle["pending"] is None


def test_an_unknown_attempt_is_cancelled_and_reported(rekey: Rekey) -> None:
    leader = rekey.client(rekey.leader())
    leader.write(INIT, {"secret_shares": 1, "secret_threshold": 1, "require_verification": False})
    messages = rekey.run("alice", "bob")
    assert "An unknown rekey was in progress" in messages
    assert not (leader.read(INIT) or {})["started"]

    # Somebody else starts a rekey with the same PGP keys and threshold.
    rekey.run("alice", anew=True)
    nonce = rekey.bundle["pending"]["attempt"]["nonce"]
    keys = [base64.b64encode(rekey.ceremony.people[str(o["name"])].gpg("--export")).decode() for o in rekey.operators]
    leader.delete(INIT)
    leader.write(INIT, {"secret_shares": 3, "secret_threshold": 2, "pgp_keys": keys, "require_verification": True})
    messages = rekey.run("bob")
    assert "no share was sent to it" in messages
    assert rekey.bundle["pending"]["attempt"]["nonce"] != nonce
    assert (leader.read(INIT) or {})["progress"] == 1
    rekey.run("alice", "carol")


def test_a_removed_operator_is_not_asked_and_the_missing_spare_share_is_a_warning(rekey: Rekey) -> None:
    rekey.operators = [each for each in rekey.operators if each["name"] != "alice"]
    standby = rekey.cluster[next(name for name in rekey.names if name != rekey.leader())]
    standby.restart()
    declared = {"vault_cluster_operators": rekey.operators}

    assert "of 2: carol can supply it" in " ".join(rekey.ceremony.unseal("bob", task_vars=declared).succeeded()["messages"])
    rekey.ceremony.unseal("carol").succeeded()
    assert "The rekey needs 1 more share of 2: carol can supply it" in rekey.run("bob")
    assert "WARNING: A node needs 2 of the operators' 2 shares" in rekey.run("bob", "carol")


def test_a_wrong_share_is_removed(rekey: Rekey) -> None:
    leader = rekey.client(rekey.leader())
    rekey.run("alice", steps=STEPS[:1], anew=True)
    nonce = rekey.bundle["pending"]["attempt"]["nonce"]
    leader.write("sys/rotate/root/update", {"key": rekey.ceremony.wrong_share.reveal(), "nonce": nonce})
    messages = rekey.run("bob")
    assert "contained a share that does not belong to this cluster" in messages
    rekey.run("carol")
    rekey.run("alice", "bob")
    assert rekey.bundle["pending"] is None


def test_a_node_that_was_down_needs_the_old_shares_once(rekey: Rekey) -> None:
    down = next(name for name in rekey.names if name != rekey.leader())
    rekey.cluster[down].kill()
    messages = rekey.run("alice", "bob", anew=True)
    assert f"{down} may still need the keys from before" in messages
    assert rekey.bundle["previous"]["unproven"] == [down]
    refused = rekey.step("begin", "alice", anew=True).refused()
    assert f"{down} may still need" in refused

    rekey.cluster[down].restart()
    alice = rekey.ceremony.unseal("alice").succeeded()
    assert {n["name"]: n["missing"] for n in alice["nodes"]}[down] == 1
    carol = rekey.ceremony.unseal("carol").succeeded()  # the nonce shows that Alice's share was of the old set
    assert {n["name"]: n["sealed"] for n in carol["nodes"]}[down] is False
    wait_for(lambda: json.loads(rekey.compare()["bundle"])["previous"] is None, 60)
    assert rekey.unseals(down, "alice", "carol")


def test_unseal_works_if_it_is_unknown_whether_old_or_new_shares_are_valid(rekey: Rekey) -> None:
    """The rekey was interrupted after the new shares became valid, but before the bundle recorded that."""
    rekey.run("alice", "bob", steps=STEPS[:3], anew=True)
    before = dict(rekey.copies)
    text = rekey.ceremony.bundle_file.read_text()
    rekey.step("close", "alice", "bob").succeeded()
    rekey.copies = before
    rekey.ceremony.bundle_file.write_text(text)
    content = json.loads(text)
    assert content["pending"]["closing"]
    follower = next(name for name in rekey.names if name != rekey.leader())
    rekey.cluster[follower].restart()
    assert {n["name"]: n["missing"] for n in rekey.ceremony.unseal("alice").succeeded()["nodes"]}[follower] == 1
    result = rekey.ceremony.unseal("carol").succeeded()
    assert {n["name"]: n["sealed"] for n in result["nodes"]}[follower] is False

    def unseal_in_turn() -> None:
        for name in ("alice", "carol"):
            rekey.ceremony.unseal(name).succeeded()

    # An attempt's nonce encodes whether it uses the old or the new shares. An interrupted unseal can leave an attempt whose
    # nonce indicates the wrong set.
    for changes in itertools.count(1):
        rekey.cluster[follower].restart()
        if not interrupted(unseal_in_turn, changes):
            break
        unseal_in_turn()
        assert not rekey.ceremony.api(rekey.cluster[follower]).seal_status().sealed, changes
    assert changes > 2
    messages = rekey.run("alice", "bob")
    assert rekey.bundle["pending"] is None
    assert "The new shares are valid" in messages


def test_older_copies_are_updated_and_those_of_other_clusters_refused(rekey: Rekey) -> None:
    behind = dict(rekey.copies)
    rekey.run("alice", "bob", anew=True)
    rekey.copies["n3"] = behind["n3"]
    assert rekey.compare()["bundle_id"] == rekey.bundle["bundle_id"]

    rekey.ceremony.bundle_file.write_text(behind["n1"])  # a controller that missed the rekey
    assert json.loads(rekey.compare()["bundle"])["bundle_id"] != json.loads(behind["n1"])["bundle_id"]

    other = json.loads(behind["n3"])
    other["created"] = "2020-01-01T00:00:00Z"
    copies = {"n1": rekey.copies["n1"], "n3": json.dumps(other)}
    assert "copies of the unseal bundle differ" in rekey.ceremony.init(node_bundles=copies).refused()


def test_no_secret_is_printed(rekey: Rekey) -> None:
    rekey.run("alice", "bob", anew=True)
    printed = "".join(rekey.ceremony.outputs)
    secrets = [rekey.ceremony.clear_share(number).reveal() for number in (1, 2, 3)] + [rekey.token.reveal()]
    assert [secret for secret in secrets if secret in printed] == []


def test_the_encryption_key_is_rotated(rekey: Rekey) -> None:
    options: dict[str, Any] = {
        "nodes": rekey.cluster.arguments,
        "ca_file": str(rekey.cluster.ca_file),
        "token": rekey.token.reveal(),
    }
    predicted = run_plugin("rotate_encryption_key", check_mode=True, **options).succeeded()
    result = run_plugin("rotate_encryption_key", **options).succeeded()
    assert predicted["before"]["term"] == result["before"]["term"]
    assert result["after"]["term"] == result["before"]["term"] + 1
    assert result["automatic"]["enabled"] is True
    assert rekey.unseals(next(name for name in rekey.names if name != rekey.leader()), "alice", "bob")
