"""Tests the key ceremony on real servers, including operators who take turns, and error handling."""

import itertools
import json
import signal
import stat
import time
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import next_step
from testkit.authority import Authority
from testkit.local.cluster.ceremony import WAITING, Ceremony, wait_for_challenge
from testkit.local.configured import OPERATOR, Provider, declared
from testkit.local.interrupt import interrupted
from testkit.local.plugins import Result, run_plugin, start_plugin
from testkit.local.servers import LOOPBACK, Cluster, free_ports
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome

pytestmark = pytest.mark.long


def states(nodes: list[dict[str, object]]) -> dict[str, tuple[object, object]]:
    return {str(node["name"]): (node["initialized"], node["missing"]) for node in nodes}


def test_operators_unseal_in_turns(ceremony: Ceremony) -> None:
    preflight = ceremony.preflight().succeeded()
    assert preflight["initialized"] is False
    assert "there is no cluster yet. Run egi.secrets.site" in ceremony.preflight(require_cluster=True).refused()
    predicted = ceremony.init(check_mode=True).succeeded()
    assert (predicted["changed"], predicted["bundle"], ceremony.bundle_file.exists()) == (True, "", False)

    result = ceremony.init().succeeded()
    assert result["changed"]
    assert result["bundle"] == ceremony.bundle_file.read_text()
    assert result["root_token"]["state"] == "valid"
    assert stat.S_IMODE(ceremony.bundle_file.stat().st_mode) == 0o600
    assert stat.S_IMODE(ceremony.controller.stat().st_mode) == 0o700
    again = ceremony.init().succeeded()
    assert not again["changed"]

    predicted = ceremony.unseal("alice", check_mode=True).succeeded()
    assert predicted["changed"]
    alice = ceremony.unseal("alice").succeeded()
    assert alice["changed"]
    assert states(alice["nodes"]) == {"n1": (True, 1), "n2": (False, 2), "n3": (False, 2)}
    assert any("n1 needs 1 more share of 2: bob or carol" in text for text in alice["messages"])
    assert not ceremony.unseal("alice").succeeded()["changed"]

    bob = ceremony.unseal("bob").succeeded()
    assert states(bob["nodes"]) == {"n1": (True, 0), "n2": (True, 1), "n3": (True, 1)}
    assert bob["active"] == "n1"
    assert next_step.message(alice["nodes"], "alice").startswith("Next: bob or carol runs egi.secrets.operate.unseal.")
    assert next_step.message(bob["nodes"], "alice").startswith("Next: alice runs egi.secrets.site")

    alice = ceremony.unseal("alice").succeeded()
    assert states(alice["nodes"]) == {"n1": (True, 0), "n2": (True, 0), "n3": (True, 0)}
    assert alice["messages"] == []

    idle = ceremony.unseal("carol").succeeded()
    assert not idle["changed"]
    preflight = ceremony.preflight().succeeded()
    assert {node["cluster_id"] for node in preflight["nodes"]} != {""}
    assert len({node["cluster_id"] for node in preflight["nodes"]}) == 1

    printed = "".join(ceremony.outputs)
    secrets = [ceremony.clear_share(number).reveal() for number in (1, 2, 3)] + [ceremony.root_token().reveal()]
    assert [secret for secret in secrets if secret in printed] == []


def test_restarted_members_are_unsealed_and_wrong_shares_removed(ceremony: Ceremony) -> None:
    ceremony.stand_up()
    ceremony.cluster["n3"].kill()
    missing = ceremony.unseal("alice", "bob").succeeded()
    assert any("n3" in text and "It was skipped" in text for text in missing["messages"])
    warned = ceremony.preflight().succeeded()
    assert "n3" in warned.warnings

    ceremony.cluster["n3"].restart()
    ceremony.submit_wrong_share(ceremony.cluster["n3"])
    disturbed = ceremony.unseal("alice", "bob").succeeded()
    assert any("share that does not belong to this cluster" in text for text in disturbed["messages"])
    assert states(disturbed["nodes"])["n3"] == (True, 0)

    for server in ceremony.cluster.servers:
        server.restart()
    cold = ceremony.unseal("bob", "carol").succeeded()
    assert states(cold["nodes"]) == {"n1": (True, 0), "n2": (True, 0), "n3": (True, 0)}
    assert cold["active"]


def test_a_wrong_share_does_not_block_a_joining_node(ceremony: Ceremony) -> None:
    ceremony.init().succeeded()
    n1, n2 = ceremony.cluster["n1"], ceremony.cluster["n2"]
    for number in (1, 2):
        ceremony.api(n1).submit_share(ceremony.clear_share(number), 5.0)
    wait_for_challenge(ceremony, n2)
    ceremony.submit_wrong_share(n2)
    result = ceremony.unseal("alice", "bob").succeeded()
    assert states(result["nodes"])["n2"] == (True, 0)


def test_unseal_reports_a_hanging_node_and_advises_a_restart(ceremony: Ceremony) -> None:
    ceremony.init().succeeded()
    n1, n2 = ceremony.cluster["n1"], ceremony.cluster["n2"]
    for number in (1, 2):
        ceremony.api(n1).submit_share(ceremony.clear_share(number), 5.0)
    wait_for_challenge(ceremony, n2)
    ceremony.submit_wrong_share(n2)
    with pytest.raises(UnreachableError):
        ceremony.api(n2).submit_share(ceremony.clear_share(1), 1.0)
    result = ceremony.unseal("alice", "bob", timeout=3.0).succeeded()
    assert any("n2 responds to sys/health but hangs" in text and "Restart its server" in text for text in result["messages"])
    assert states(result["nodes"])["n3"] == (True, 0)
    n2.restart()
    assert states(ceremony.unseal("alice", "bob").succeeded()["nodes"])["n2"] == (True, 0)


def test_unsealing_a_new_cluster_can_be_retried_after_any_interruption(
    tmp_path: Path, authority: Authority, people: dict[str, PgpHome]
) -> None:
    """Only one node joins. Several would join in parallel, and the order of the requests would vary."""
    for changes in itertools.count(1):
        cluster = Cluster(tmp_path / str(changes), ["n1", "n2"], authority)
        try:
            cluster.start()
            ceremony = Ceremony(cluster, people, cluster.directory / "controller")
            ceremony.init().succeeded()
            if not interrupted(partial(ceremony.unseal, "alice", "bob"), changes):
                break
            assert_next_run_unseals(ceremony, changes)
        finally:
            cluster.stop()
    assert changes > 5  # two shares for each node, and the join


def test_node_waiting_for_its_data_is_not_reported_as_a_wrong_bundle(ceremony: Ceremony) -> None:
    """n2 listens on another cluster port than it advertises, so the data never arrives, as behind a firewall."""
    n2 = ceremony.cluster["n2"]
    file, setting = n2.directory / "server.hcl", f'cluster_address = "{LOOPBACK}:'
    file.write_text(file.read_text().replace(f"{setting}{n2.cluster_port}", f"{setting}{free_ports(1)[0]}"))
    n2.restart()
    ceremony.init().succeeded()

    for _ in range(2):  # the second run sends its shares to a node that has joined
        refused = ceremony.unseal("alice", "bob", unseal_timeout=3.0, join_timeout=20.0).refused()
        assert "n2 has all its shares, but is still sealed" in refused
        assert "transfer of the cluster's data has not finished within 20 s" in refused
        assert "another cluster" not in refused


def test_unsealing_a_member_can_be_retried_after_any_interruption(ceremony: Ceremony) -> None:
    """The node has a wrong share, so the run also resets its attempt."""
    ceremony.stand_up()
    for changes in itertools.count(1):
        ceremony.cluster["n3"].restart()
        ceremony.submit_wrong_share(ceremony.cluster["n3"])
        if not interrupted(partial(ceremony.unseal, "alice", "bob"), changes):
            break
        assert_next_run_unseals(ceremony, changes)
    assert changes > 4  # the refused share, the reset, and two shares


def test_node_whose_clock_is_ahead_gets_no_share_without_ignore_clocks(ceremony: Ceremony, monkeypatch) -> None:
    """Go programs ignore faketime, so the test patches the time in the server's response instead."""
    ceremony.stand_up()
    for name in ("n2", "n3"):
        ceremony.cluster[name].restart()
    real = Api.health

    def health(api: Api, *arguments):
        found = real(api, *arguments)
        return replace(found, second=found.second + 7200 * (api.node.name == "n3"))

    monkeypatch.setattr(Api, "health", health)

    refused = ceremony.unseal("alice", "bob").refused()
    assert refused == Mentions("No share", "to n3.", "an hour ahead of n1 and n2")
    found = [ceremony.api(ceremony.cluster[name]).seal_status() for name in ("n2", "n3")]
    assert [(each.sealed, each.progress) for each in found] == [(False, 0), (True, 0)]
    assert not any(node["sealed"] for node in ceremony.unseal("alice", "bob", ignore_clocks=True).succeeded()["nodes"])


@pytest.mark.parametrize("behind", [0, 86400])
def test_the_clock_of_the_first_node_is_compared_with_hosts_whose_server_waits(ceremony: Ceremony, behind: int) -> None:
    ceremony.init().succeeded()
    first, *others = ceremony.cluster.servers
    for server in others:
        server.kill()
    read = time.time() - 7200
    state = WAITING | {"time": read - behind, "controller_time": read}
    nodes = [first.argument, *(server.argument | {"vault_server_state": state} for server in others)]

    warnings = ceremony.preflight(nodes=nodes).succeeded()["warnings"]
    result = ceremony.unseal("alice", nodes=nodes)

    assert any("The clock of n1" in warning for warning in warnings) == bool(behind)
    assert ("an hour ahead of n2 and n3" in result.output) == bool(behind)
    assert ceremony.api(first).seal_status().progress == (0 if behind else 1)


def assert_next_run_unseals(ceremony: Ceremony, changes: int) -> None:
    result = ceremony.unseal("alice", "bob")
    account = f"interrupted after change {changes}: {result.output}"
    assert not result.failed, account
    found = [ceremony.api(server).seal_status() for server in ceremony.cluster.servers]
    assert {(status.sealed, status.cluster_id) for status in found} == {(False, found[0].cluster_id)}, account
    assert result["active"], account


def test_lost_init_response_is_detected(ceremony: Ceremony) -> None:
    bundle = ceremony.init().succeeded()["bundle"]
    n1 = ceremony.cluster["n1"]

    ceremony.bundle_file.unlink()
    message = ceremony.init().refused()
    assert "n1 is initialised, but neither the controller" in message
    assert "empty its Raft directory" in message

    kept_by_node = ceremony.init(node_bundles={"n1": bundle}).succeeded()
    assert kept_by_node["changed"]
    assert ceremony.bundle_file.read_text() == bundle

    # If a run was interrupted before it renamed the temporary bundle file, the next run recovers that file.
    ceremony.bundle_file.rename(ceremony.controller / ".unseal-bundle.json.abc.new")
    rescued = ceremony.init().succeeded()
    assert "interrupted write" in rescued["messages"][0]
    assert ceremony.bundle_file.read_text() == bundle

    ceremony.bundle_file.chmod(0o644)
    assert ceremony.init().succeeded()["changed"]
    assert stat.S_IMODE(ceremony.bundle_file.stat().st_mode) == 0o600

    # An old bundle is refused. Then the remedy in the message works.
    n1.kill()
    for file in (n1.directory / "raft").rglob("*"):
        if file.is_file():
            file.unlink()
    n1.restart()
    assert "No node is initialised, but there is an unseal bundle" in ceremony.init().refused()
    ceremony.bundle_file.rename(ceremony.controller / "moved-aside.json")
    assert ceremony.init().succeeded()["changed"]
    assert ceremony.bundle_file.read_text() != bundle


def test_run_terminated_during_initialisation_saves_the_bundle(ceremony: Ceremony) -> None:
    n1 = ceremony.cluster["n1"]
    process = start_plugin(
        "initialise",
        nodes=ceremony.cluster.arguments,
        ca_file=str(ceremony.cluster.ca_file),
        **ceremony.init_arguments,
    )
    deadline = time.monotonic() + 60
    while "security barrier initialized" not in n1.journal():  # the server has the request, but has not responded yet
        assert time.monotonic() < deadline, n1.journal()
        time.sleep(0.02)
    process.terminate()
    process.communicate()
    assert process.returncode == -signal.SIGTERM
    bundle = ceremony.bundle_file.read_text()
    assert ceremony.init().succeeded()["bundle"] == bundle
    assert ceremony.unseal("alice", "bob").succeeded()["active"] == "n1"


def test_no_cluster_is_initialised_while_a_member_is_down(ceremony: Ceremony) -> None:
    ceremony.cluster["n2"].kill()
    assert "n2" in ceremony.preflight().refused()
    assert "Every member must be up" in ceremony.init().refused()
    assert not ceremony.api(ceremony.cluster["n1"]).seal_status().initialized


def test_no_cluster_is_initialised_without_a_safe_place_for_the_bundle(ceremony: Ceremony) -> None:
    ceremony.controller.mkdir()
    ceremony.controller.chmod(0o777)
    assert "Other users can write to" in ceremony.init().refused()
    ceremony.controller.rmdir()
    ceremony.controller.write_text("a file where the directory should be")
    assert "cannot be read (Not a directory)" in ceremony.init().refused()
    assert not ceremony.api(ceremony.cluster["n1"]).seal_status().initialized


def test_another_clusters_bundle_and_two_clusters_are_refused(
    ceremony: Ceremony, tmp_path: Path, authority: Authority, people: dict[str, PgpHome]
) -> None:
    stray = Cluster(tmp_path / "stray", ["stray"], authority)
    stray.start()
    try:
        other = Ceremony(stray, people, tmp_path / "other")
        other.stand_up()
        ceremony.stand_up()

        mixed = ceremony.preflight(nodes=[*ceremony.cluster.arguments, *stray.arguments]).refused()
        assert "belong to 2 clusters" in mixed
        assert "n1 and n2 and n3 in" in mixed
        assert "stray in" in mixed

        ceremony.cluster["n3"].restart()
        wrong = ceremony.unseal("alice", "bob", bundle_file=str(other.bundle_file)).refused()
        assert "n3 does not accept the shares" in wrong

        differing = {"n1": other.bundle_file.read_text()}
        assert "copies of the unseal bundle differ" in ceremony.init(node_bundles=differing).refused()
    finally:
        stray.stop()


def hand_over(ceremony: Ceremony) -> Result:
    """Create the operators' login with the first root token, as site.yml does."""
    provider = Provider()
    result = run_plugin(
        "configure",
        nodes=ceremony.cluster.arguments,
        ca_file=str(ceremony.cluster.ca_file),
        bundle=ceremony.bundle_file.read_text(),
        gnupg_homes=ceremony.homes("alice"),
        access_only=True,
        declared=declared(provider),
        policy_dir=str(ROOT / "files/policies"),
        jwt=provider.token(OPERATOR),
    )
    ceremony.outputs.append(result.output)
    return result


def test_check_mode_uses_the_nodes_bundle_if_the_controller_has_none(ceremony: Ceremony) -> None:
    nodes = {"n1": ceremony.init().succeeded()["bundle"]}
    ceremony.bundle_file.unlink()
    found = ceremony.init(node_bundles=nodes, check_mode=True).succeeded()["bundle"]
    assert any("n1 needs" in text for text in ceremony.unseal(bundle=found, check_mode=True).succeeded()["messages"])
    assert ceremony.revoke_root(bundle=found, check_mode=True).succeeded()["changed"]
    assert not ceremony.bundle_file.exists()
    assert "egi.secrets.operate.unseal" in ceremony.unseal(bundle=found).refused()


def test_the_first_root_token_is_revoked_once(ceremony: Ceremony) -> None:
    ceremony.stand_up()
    token = ceremony.root_token()
    active = ceremony.api(ceremony.cluster["n1"])

    assert "encrypted to alice" in ceremony.revoke_root("bob").refused()
    assert ceremony.revoke_root("alice", check_mode=True).succeeded()["changed"]
    assert active.token_policies(token) == ["root"]

    valid = ceremony.bundle_file.read_text()
    revoked = ceremony.revoke_root("alice").succeeded()
    assert revoked["changed"]
    assert revoked["root_token"]["state"] == "revoked"
    assert active.token_policies(token) is None
    assert json.loads(revoked["bundle"]) == ceremony.bundle
    assert not ceremony.revoke_root("bob").succeeded()["changed"]

    # The nodes still have the previous copy of the bundle. The newer copy takes precedence.
    behind = {"n1": valid}
    assert ceremony.init(node_bundles=behind).succeeded()["root_token"]["state"] == "revoked"

    # After an interruption before the revocation was recorded, the next run uses the operators' own logins.
    ceremony.bundle_file.write_text(valid)
    handed = hand_over(ceremony).succeeded()
    assert not handed["changed"]
    assert "the run that revoked it was" in handed["notes"][0]
    marked = ceremony.revoke_root("alice").succeeded()
    assert marked["changed"]
    assert "had already been revoked" in marked["messages"][0]
    assert token.reveal() not in "".join(ceremony.outputs)


def test_tls_is_verified_with_the_name_in_the_url(
    ceremony: Ceremony, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes = ceremony.cluster.arguments
    nodes[0] = {**nodes[0], "url": nodes[0]["url"].replace("n1.bao.test", "other.bao.test")}
    message = ceremony.preflight(nodes=nodes).refused()
    assert "n1 (https://other.bao.test" in message
    assert "TLS failed (Hostname mismatch" in message

    (tmp_path / "unrelated").mkdir()
    unrelated = Authority(tmp_path / "unrelated")
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(ceremony.cluster.ca_file))
    assert "TLS failed" in ceremony.preflight(ca_file=str(unrelated.ca_file)).refused()
    assert "vault_cluster_ca_file (" in ceremony.preflight(ca_file="/nonexistent").refused()
