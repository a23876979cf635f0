"""Real servers whose nodes hold shares: which of them unseal themselves, and which stay sealed."""

import json
import shutil
import signal
import time
from collections.abc import Iterator
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.local.auto_unseal import ADDRESSES, STRANGER, Sites, sites_with_keys
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.cluster.rekey import Rekey
from testkit.messages import Mentions
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

RECOVERY = json.dumps({"format": 1, "time": "2026-12-18 09:30:12 UTC", "lost": ["n2", "n3"]})


class AutoUnsealCluster:
    """A cluster with auto-unseal on each node."""

    def __init__(self, ceremony: Ceremony, sites: Sites) -> None:
        self.ceremony, self.sites, self.cluster = ceremony, sites, ceremony.cluster
        self.rekey = Rekey(ceremony)
        for site in sites.values():
            site.start("watch")
        wait_for(lambda: all((site.state / "allowed").exists() for site in sites.values()), 60, sites.logs)

    def options(self) -> dict[str, Any]:
        keys = {name: site.key["public_key"] for name, site in self.sites.items()}
        nodes = [each | {"auto_unseal_public_key": keys[each["name"]]} for each in self.cluster.arguments]
        return {"nodes": nodes, "auto_unseal": True, "risk_accepted": True}

    def replace_shares(self, *operators: str, **options: Any) -> str:
        messages = self.rekey.run(*operators or ("alice", "bob"), **options)
        for site in self.sites.values():
            (site.directory / "bundle").write_text(self.ceremony.bundle_file.read_text())
        return messages

    def power_off(self, *names: str) -> None:
        for name in names:
            self.sites[name].stop()
            self.cluster[name].kill()
            shutil.rmtree(self.sites[name].directory / "runtime")
            (self.sites[name].directory / "watch.log").unlink()

    def boot(self, *names: str) -> None:
        for name in names:
            self.cluster[name].start()
            self.sites[name].start("serve")
        for name in names:
            self.sites[name].start("watch")
            self.cluster[name].wait_for_port()

    def reboot(self, *names: str) -> None:
        self.power_off(*names)
        self.boot(*names)

    def sealed(self, name: str) -> bool:
        return self.ceremony.api(self.cluster[name]).seal_status().sealed

    def await_unsealed(self, *names: str) -> None:
        wait_for(lambda: not any(map(self.sealed, names)), 90, self.sites.logs)

    def stays_sealed(self, name: str, why: str) -> None:
        """Assert that the node logs this reason, and is still sealed after the timeout `patience`."""
        before = self.sites.releases(name)
        wait_for(lambda: why in self.sites[name].log("watch") or not self.sealed(name), 60, self.sites.logs)
        time.sleep(self.sites[name].settings["patience"] + 3)
        assert (self.sealed(name), self.sites.releases(name)) == (True, before), self.sites.logs()

    def unseal_as_operators(self, name: str) -> None:
        self.ceremony.unseal("alice", "bob").succeeded()
        wait_for((self.sites[name].state / "allowed").exists, 30, self.sites.logs)


@pytest.fixture
def before_rekey(unsealed: Ceremony) -> Iterator[AutoUnsealCluster]:
    with sites_with_keys(unsealed.cluster.directory) as sites:
        yield AutoUnsealCluster(unsealed, sites)


@pytest.fixture
def service(before_rekey: AutoUnsealCluster) -> AutoUnsealCluster:
    before_rekey.replace_shares(**before_rekey.options())
    return before_rekey


def test_a_rekey_enables_auto_unseal_and_another_disables_it(before_rekey):
    service, options = before_rekey, before_rekey.options()
    refused = service.rekey.step("begin", "alice", **options | {"risk_accepted": False}).refused()
    assert "auto_unseal_risk_accepted" in refused
    assert "The key of n1 was not read" in service.rekey.step("begin", auto_unseal=True, risk_accepted=True).refused()
    assert "shares for no node. Run egi.secrets.operate.rekey" in service.rekey.compare(auto_unseal=True).warnings
    assert service.ceremony.bundle["format"] == 1

    assert "bob or carol can supply it" in service.replace_shares("alice", **options)
    service.replace_shares("bob", **options)
    assert "n1, n2, n3 hold 2 shares each" in service.replace_shares("carol", **options)
    assert service.rekey.compare(auto_unseal=True).warnings == "[]"
    assert "The keys match the inventory" in service.replace_shares(**options)
    assert service.sites["n1"].run_ok("status") == "n1 unseals itself after a restart.\n"
    service.reboot("n3")
    service.await_unsealed("n3")

    assert "The nodes hold no shares any more" in service.replace_shares()
    assert [share["operator"] for share in service.ceremony.bundle["shares"]] == ["alice", "bob", "carol"]
    service.reboot("n3")
    service.stays_sealed("n3", "It holds no shares")


def test_node_whose_clock_is_ahead_stays_sealed_until_ignore_clocks_is_set(service):
    service.sites["n3"].ahead = 7200
    service.reboot("n3")
    service.stays_sealed("n3", "Its clock is more than an hour ahead of n1 and n2")
    service.reboot("n2")
    service.await_unsealed("n2")

    service.sites["n3"].configure(ignore_clocks=True)
    service.await_unsealed("n3")


def test_nodes_unseal_after_all_reboot_and_while_one_site_is_down(service):
    client = service.ceremony.client(service.cluster["n1"])
    client.write("sys/policies/acl/kept", {"policy": "# written before"})

    service.reboot("n1", "n2", "n3")
    service.await_unsealed("n1", "n2", "n3")
    service.power_off("n3")
    service.reboot("n2")
    service.await_unsealed("n2")

    wait_for(lambda: "active" in [service.ceremony.api(service.cluster[each]).health().role for each in ("n1", "n2")], 60)
    active = next(server for server in service.cluster.servers if service.ceremony.api(server).health().role == "active")
    assert service.ceremony.client(active).read("sys/policies/acl/kept")["policy"] == "# written before"
    metrics = service.sites["n2"].directory / "metrics"
    wait_for(lambda: "secrets_auto_unseal_last_hour 2" in metrics.read_text(), 30, metrics.read_text)
    assert "The tang server of n3 does not respond to n2" in metrics.read_text()
    shares = [service.ceremony.clear_share(number).reveal() for number in (1, 2, 3)]
    assert not any(share in service.sites.logs() for share in shares)


def test_a_crash_a_normal_stop_and_a_wrong_share_do_not_keep_a_node_sealed(service):
    service.cluster["n2"].restart()
    service.await_unsealed("n2")

    service.cluster["n1"].process.send_signal(signal.SIGINT)  # as its unit does
    service.cluster["n1"].process.wait(90)
    rollback = service.sites["n1"].directory / "rollback"
    rollback.mkdir()
    service.cluster["n1"].restart()
    service.stays_sealed("n1", "An upgrade is not finished")
    service.ceremony.api(service.cluster["n1"]).submit_share(Secret("5a" * 33), 5)
    rollback.rmdir()

    assert service.sites["n1"].run_ok("wait").strip() == ""
    assert not service.sealed("n1")


def test_a_node_that_somebody_sealed_stays_sealed_until_operators_unseal_it(service):
    name = service.rekey.leader()
    service.ceremony.client(service.cluster[name]).write("sys/seal", {})
    service.stays_sealed(name, "somebody sealed it")
    service.reboot(name)
    service.stays_sealed(name, "somebody sealed it")
    assert "Auto-unseal resumes when operators unseal it" in service.sites[name].run("release").stderr
    assert "did not unseal itself" in service.sites[name].run_ok("wait")
    assert "1 more share of 2: bob or carol can" in " ".join(service.ceremony.unseal("alice")["messages"])

    service.unseal_as_operators(name)

    service.reboot(name)
    service.await_unsealed(name)


def test_a_node_that_its_checker_stopped_stays_sealed(service):
    site = service.sites["n2"]
    site.run_ok("hold")
    assert "somebody ran `auto-unseal hold`" in site.run("status").stdout
    site.run_ok("release")
    site.run_ok("hold", "--fenced")
    time.sleep(1)  # let `auto-unseal watch` see that the server is still unsealed

    service.reboot("n2")

    service.stays_sealed("n2", "its checker stopped the server")


def test_other_members_store_the_pause_of_a_node_whose_disk_has_failed(service):
    site, kept = service.sites["n2"], [service.sites[name].state / "holds/n2" for name in ("n1", "n3")]
    service.power_off("n2")
    # Simulate the disk failure by moving the directory, because permissions would not stop root from writing.
    away = site.state.rename(site.directory / "away")
    assert "It is stored on n1, n3" in site.run("hold", "--fenced").stderr
    away.rename(site.state)
    service.sites["n1"].stop("serve")

    service.boot("n2")

    service.stays_sealed("n2", "sealed or stopped while its disk had failed")
    service.unseal_as_operators("n2")
    service.sites["n1"].start("serve")  # n1 was down when the pause ended
    wait_for(lambda: not any(each.exists() for each in kept), 60, service.sites.logs)
    service.reboot("n2")
    service.await_unsealed("n2")


def test_a_node_that_was_removed_only_from_raft_stays_sealed(service):
    leader = service.rekey.leader()
    running, down = (name for name in ADDRESSES if name != leader)
    client = service.ceremony.client(service.cluster[leader])
    client.write("sys/storage/raft/remove-peer", {"server_id": down})
    service.power_off(down)
    client.write("sys/storage/raft/remove-peer", {"server_id": running})

    wait_for((service.sites[running].state / "hold.excluded").exists, 120, service.sites.logs)
    service.boot(down)

    service.stays_sealed(down, f"{leader} says that this node was removed from the Raft cluster")
    assert (service.sites[leader].state / "allowed").exists()

    service.sites[leader].stop("watch")
    (service.sites[leader].state / "raft.json").unlink()  # as if this node were no longer active
    wait_for(
        lambda: (service.sites[down].state / "hold.excluded").exists() or not service.sealed(down), 180, service.sites.logs
    )
    assert service.sealed(down)


def test_restarted_new_member_unseals_itself_once_the_member_list_includes_it(service):
    leader = service.rekey.leader()
    new, other = (name for name in ADDRESSES if name != leader)
    service.sites[leader].stop("watch")
    service.power_off(new)
    (service.sites[leader].state / "raft.json").write_text(
        json.dumps({"time": time.time() + 25, "members": [leader, other]})
    )
    service.boot(new)
    service.stays_sealed(new, "removed from the Raft cluster")

    service.sites[leader].start("watch")

    service.await_unsealed(new)


def test_an_outdated_member_list_from_before_a_reboot_does_not_block_auto_unseal(service):
    """Without the two new members there is no quorum, so no active node would ever correct the list."""
    service.power_off("n1", "n2", "n3")
    (service.sites["n1"].state / "raft.json").write_text(json.dumps({"time": time.time(), "members": ["n1"]}))

    service.boot("n1", "n2", "n3")

    service.await_unsealed("n1", "n2", "n3")


def test_operators_can_unseal_while_no_tang_server_responds(service):
    for name in ("n1", "n2"):
        service.sites[name].stop("serve")
    service.reboot("n3")
    service.stays_sealed("n3", "No other member can decrypt its key")

    service.unseal_as_operators("n3")

    assert not service.sealed("n3")


def test_a_member_with_an_empty_disk_stays_sealed(service):
    service.power_off("n3")
    shutil.rmtree(service.cluster["n3"].directory / "raft")
    (service.cluster["n3"].directory / "raft").mkdir()

    service.boot("n3")

    service.stays_sealed("n3", "It has no Raft data")


def test_node_that_boots_at_an_unknown_address_stays_sealed(service):
    service.power_off("n3")
    service.sites["n3"].configure(address=STRANGER)

    service.boot("n3")

    service.stays_sealed("n3", "does not recognise this node's address")


def test_a_removed_member_stays_sealed_even_if_one_site_missed_the_removal(service):
    service.power_off("n3")
    service.sites["n1"].configure(peers={"n2": [ADDRESSES["n2"]]})

    service.boot("n3")

    service.stays_sealed("n3", "n1 does not recognise this node's address")


def test_two_lost_sites_stay_sealed_if_the_survivor_reports_a_quorum_recovery(service):
    service.power_off("n2", "n3")
    (service.sites["n1"].directory / "recovery").write_text(RECOVERY)
    service.sites["n1"].stop("serve")  # n1 responds later than the other lost site
    for name in ("n2", "n3"):
        service.sites[name].configure(patience=60)

    service.boot("n2", "n3")
    wait_for(lambda: "It waits for n1" in service.sites["n2"].log("watch") or not service.sealed("n2"), 60)
    service.sites["n1"].start("serve")

    for name in ("n2", "n3"):
        wait_for((service.sites[name].state / "hold.excluded").exists, 30, service.sites.logs)
        service.sites[name].configure(patience=2)
    wait_for(lambda: "the quorum was recovered on 2026-12-18" in service.sites["n2"].log("watch"), 30, service.sites.logs)
    # Both stay sealed when n1 is down, even n3, which has never reached n1.
    service.sites["n1"].stop("serve")
    service.power_off("n2", "n3")
    (service.sites["n3"].state / "hold.excluded").rename(service.sites["n3"].state / "allowed")
    service.boot("n2", "n3")
    service.stays_sealed("n2", "it is no longer a member")
    service.stays_sealed("n3", "No other member can decrypt its key")


def test_two_lost_sites_that_reach_only_each_other_unseal_themselves(service):
    """The two sites conclude that only the third is down. So recover_quorum requires lost hosts to be wiped or isolated."""
    service.power_off("n1", "n2", "n3")
    (service.sites["n1"].directory / "recovery").write_text(RECOVERY)

    service.boot("n2", "n3")

    service.await_unsealed("n2", "n3")
    service.sites["n1"].start("serve")
    assert service.sites["n2"].run("status").stdout == Mentions("n2 may no longer be a member", "n1", "quorum was recovered")


def test_a_node_that_was_down_during_a_rekey_uses_its_old_shares(service):
    down = next(name for name in ADDRESSES if name != service.rekey.leader())
    service.power_off(down)
    assert f"{down} may still need the keys" in service.replace_shares(anew=True, **service.options())

    service.boot(down)

    service.await_unsealed(down)


def test_rejected_shares_are_decrypted_once_and_do_not_disturb_a_manual_unseal(service):
    old = (service.sites["n3"].directory / "bundle").read_text()
    service.replace_shares(anew=True, **service.options())
    (service.sites["n3"].directory / "bundle").write_text(old)

    service.reboot("n3")

    wait_for(lambda: "does not accept its shares" in service.sites["n3"].log("watch"), 60, service.sites.logs)
    service.ceremony.unseal("alice").succeeded()
    service.stays_sealed("n3", "does not accept its shares")
    service.ceremony.unseal("bob").succeeded()
    assert not service.sealed("n3")


def test_an_error_after_the_key_was_decrypted_causes_a_retry(service):
    file = service.sites["n3"].directory / "bundle"
    good = file.read_text()
    damaged = json.loads(good)
    for share in damaged["shares"]:
        share["message"] = share["message"][:40]
    file.write_text(json.dumps(damaged))
    service.reboot("n3")
    wait_for(lambda: "gpg failed" in service.sites["n3"].log("watch"), 60, service.sites.logs)

    file.write_text(good)

    service.await_unsealed("n3")
