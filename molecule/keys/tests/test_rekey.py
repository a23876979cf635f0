"""Rekeys by operators in turn while the service is used, also after interruptions."""

import base64
import json
from pathlib import Path

import pytest

from testkit.lab.backups import verified as verified_backups
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run, leaks
from testkit.lab.load import Load, assert_served
from testkit.waiting import wait_for

REKEY = "operate/rekey.yml"
ANEW = ("-e", '{"vault_cluster_rekey_anew": true}')


def rekey(lab: Lab, *operators: str, arguments: tuple[str, ...] = (), threshold: int = 2) -> Run:
    """Run the rekey playbook with the first operator's access token and the keyrings of all given operators."""
    run = lab.run(REKEY, *given(lab, operators, threshold), *arguments, jwt=Checkin(lab).token(operators[0]))
    assert run.returncode == 0, run.output[-6000:]
    return run


def given(lab: Lab, operators: tuple[str, ...], threshold: int) -> tuple[str, str]:
    homes = lab.keyrings(operators)
    return "-e", json.dumps({"vault_cluster_gnupg_homes": homes, "vault_cluster_threshold": threshold})


def unseal(lab: Lab, *operators: str, threshold: int = 2) -> Run:
    return lab.play("operate/unseal.yml", *given(lab, operators, threshold), operator=operators[0])


def follower(lab: Lab) -> str:
    active = lab.active()
    return next(node for node in lab.nodes if node != active)


def status(lab: Lab, node: str) -> int:
    return lab.api(node, "GET", "sys/health").status


def assert_settled(lab: Lab, threshold: int = 2) -> None:
    """Assert that the unseal bundle is identical on all hosts, and contains no pending or previous shares."""
    bundle = lab.bundle()
    assert (bundle["threshold"], bundle.get("pending"), bundle.get("previous")) == (threshold, None, None)
    text = (lab.state / "unseal-bundle.json").read_text()
    assert [lab.ssh(node, "cat /etc/openbao/unseal-bundle.json") == text for node in lab.nodes] == [True] * 3


def assert_unseals(lab: Lab, *operators: str, threshold: int = 2) -> None:
    """Restart a node, and unseal it with the shares of these operators."""
    node = follower(lab)
    # Frequent restarts reach systemd's start limit.
    lab.ssh(node, "systemctl reset-failed openbao; systemctl restart openbao")
    wait_for(lambda: status(lab, node) == 503, 60, f"{node} to start, sealed")
    assert lab.api(node, "GET", "sys/seal-status").body["t"] == threshold
    unseal(lab, *operators, threshold=threshold)
    assert status(lab, node) == 429


def both_forms(shares: list[str]) -> list[str]:
    return [*shares, *(base64.b64encode(bytes.fromhex(share)).decode() for share in shares)]


def test_operators_in_turn_change_the_threshold_under_load(lab: Lab) -> None:
    old = lab.bundle()
    secrets = both_forms(lab.clear_shares())
    with Load(lab, name=False, keep="rekey.json") as load:
        runs = [rekey(lab, "alice", threshold=3, arguments=("-vvv", "--diff"))]
        assert "The rekey needs 1 more share of 2: bob or carol can supply it" in runs[0].text
        runs.append(rekey(lab, "bob", threshold=3, arguments=("-vvv", "--diff")))
        assert "The verification of the new shares needs 2 more shares of 3: alice or carol" in runs[1].text
        assert lab.bundle()["threshold"] == 2
        runs.append(rekey(lab, "alice", "carol", threshold=3, arguments=("-vvv", "--diff")))
        assert "3 of 3 unseal the cluster from now on" in runs[2].text
    seen = load.assert_sound()
    assert_served(seen)
    assert load.turned_away() == []  # nothing restarts
    assert ["no verified backup has it yet" in run.text for run in runs] == [False, False, True], "there are no backups yet"
    assert_settled(lab, 3)
    assert lab.bundle()["root_token"] == old["root_token"]
    secrets += both_forms(lab.clear_shares())
    assert [leaks(run.output, secrets) for run in runs] == [[], [], []]
    assert {node: lab.secrets_on_host(node, secrets) for node in lab.nodes} == dict.fromkeys(lab.nodes, "")
    assert lab.secrets_on_controller(secrets) == []


def test_the_new_shares_unseal_a_node_and_the_threshold_can_be_lowered(lab: Lab) -> None:
    assert_unseals(lab, "carol", "alice", "bob", threshold=3)
    lowered = rekey(lab, "alice", "bob", "carol")
    assert "2 of 3 unseal the cluster from now on" in lowered.text
    assert "The inventory declares" not in lowered.text
    assert_settled(lab)
    again = rekey(lab, "bob")
    assert "The keys match the inventory" in again.text
    assert again.recap("changed") == 0


def test_rekey_requires_a_server_that_was_restarted_since_initialisation(lab: Lab) -> None:
    for node in lab.nodes:
        lab.ssh(node, "rm -f /run/openbao/started-with-data")

    refused = lab.run(REKEY, *given(lab, ("alice", "bob"), 2), *ANEW, jwt=Checkin(lab).token("alice"))

    assert "Check whether the node takes backups" not in refused.text
    (node,) = (each for each in lab.nodes if f"`systemctl restart openbao.service` on {each}" in refused.text)
    lab.ssh(node, "systemctl reset-failed openbao; systemctl restart openbao")
    wait_for(lambda: status(lab, node) == 503, 60, f"{node} to start, sealed")
    unseal(lab, "alice", "bob")
    assert f"{node} was made active for the rekey" in rekey(lab, "alice", "bob", arguments=ANEW).text
    assert_settled(lab)


def test_a_node_that_was_down_is_unsealed_with_the_shares_that_it_needs(lab: Lab) -> None:
    node = follower(lab)
    lab.ssh(node, "systemctl stop openbao")
    run = rekey(lab, "alice", "bob", arguments=ANEW)
    assert f"{node} may still need the keys from before" in run.text
    lab.ssh(node, "systemctl start openbao")
    wait_for(lambda: status(lab, node) == 503, 60, f"{node} to start, sealed")
    unseal(lab, "carol")
    unseal(lab, "bob")
    assert status(lab, node) == 429
    unseal(lab, "alice")  # records that the node has caught up
    assert_settled(lab)
    assert_unseals(lab, "bob", "alice")


def test_a_rekey_killed_before_distributing_the_shares_is_resumed_from_another_controller(lab: Lab, jwt: str) -> None:
    """Deleting the local unseal bundle simulates another controller. The scenario `every-kill` always keeps that file."""
    old = lab.bundle()["bundle_id"]
    headers: list[str] = []

    def after_the_last_step(header: str, _: int) -> bool:
        headers.append(header)
        return any("Run the rekey step close" in each for each in headers[:-1])

    killed = lab.kill_at(REKEY, after_the_last_step, *given(lab, ("alice", "bob"), 2), *ANEW, jwt=jwt)
    assert killed.returncode < 0, killed.output[-3000:]
    (lab.state / "unseal-bundle.json").unlink()
    rekey(lab, "alice", "carol")  # takes over the lock at once, because the lock holder's process is dead
    assert_settled(lab)
    assert lab.bundle()["bundle_id"] != old
    assert_unseals(lab, "alice", "carol")


@pytest.mark.long
def test_an_unauthenticated_rekey_on_a_standby_does_not_affect_the_real_one(lab: Lab) -> None:
    """Up to OpenBao 2.7.2, anybody can start and cancel a separate rekey on a standby. Later releases refuse both."""
    node = follower(lab)
    rekey(lab, "alice", arguments=ANEW)
    lab.api(node, "PUT", "sys/rekey/init", {"secret_shares": 1, "secret_threshold": 1})
    lab.api(node, "DELETE", "sys/rekey/init")
    run = rekey(lab, "bob", "carol")
    assert "is cancelled" not in run.text
    assert_settled(lab)


def test_a_rekey_ends_with_a_backup_that_needs_the_new_shares(lab: Lab) -> None:
    lab.play("deploy/backup.yml", jwt=Checkin(lab).token("alice"))
    old = {backup["seal"] for backup in verified_backups(lab)}

    run = rekey(lab, "alice", "bob", arguments=ANEW)

    newest = max(verified_backups(lab), key=lambda backup: backup["taken"])
    assert (bool(old), newest["seal"] in old, "has this change." in run.text) == (True, False, True), run.output[-3000:]
    assert rekey(lab, "bob").recap("changed") == 0
    rehearsal = lab.play("operate/rehearse_restore.yml", *given(lab, ("alice", "bob"), 2))
    assert ("shares open the backup" in rehearsal.text, "does not count" in rehearsal.text) == (True, False)


def test_a_rekey_that_was_killed_before_its_last_backup_takes_it_in_the_next_run(lab: Lab) -> None:
    old = {backup["seal"] for backup in verified_backups(lab)}
    options = (*given(lab, ("alice", "bob"), 2), *ANEW, "-e", "vault_cluster_rekey_backup=false")
    killed = lab.kill_at(REKEY, lambda header, _: "Release the lock" in header, *options, jwt=Checkin(lab).token("alice"))
    assert killed.returncode < 0, killed.output[-3000:]
    rehearsal = lab.play("operate/rehearse_restore.yml", *given(lab, ("alice", "bob"), 2))
    assert "this rehearsal does not count" in rehearsal.text

    rekey(lab, "bob")

    assert max(verified_backups(lab), key=lambda backup: backup["taken"])["seal"] not in old


def test_the_encryption_key_is_rotated(lab: Lab, jwt: str) -> None:
    first = lab.play("operate/rotate_encryption_key.yml", jwt=jwt)
    second = lab.play("operate/rotate_encryption_key.yml", jwt=jwt)
    term = int(first.text.partition("New data is now encrypted with key ")[2].partition(".")[0])
    assert f"Encryption key {term} of" in second.text
    assert "operations" in second.text


def test_the_controller_keeps_the_replaced_shares(lab: Lab) -> None:
    kept = list(lab.state.glob("unseal-bundle.retired-*.json"))
    assert kept
    assert {path.stat().st_mode & 0o777 for path in kept} == {0o600}
    names = {Path(line).name for line in lab.ssh(lab.nodes[0], "ls /etc/openbao/unseal-bundle.retired-*").split()}
    assert names & {path.name for path in kept}
