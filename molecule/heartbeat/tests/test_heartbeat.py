"""The example inventory, without a monitoring host. Components fail in turn, and the heartbeat receiver notices each.

tests/unit/module_utils/health/ tests which heartbeat stops for which problem.
"""

import datetime as dt
import json
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import cached_property

import pytest

from testkit.lab import backups
from testkit.lab.checkin import Checkin
from testkit.lab.controller import Controller
from testkit.lab.hosts import Lab, Run, leaks
from testkit.lab.new_operators import NAME, assert_all_is_well, controller_with_inventory
from testkit.stand_ins.heartbeats import Receiver, receiving
from testkit.waiting import wait_for

GRACE = 30  # seconds. The nodes send a heartbeat every 10 s, but the machine may be busy
LONG_GRACE = 120  # seconds; longer than a node's record counts as fresh
NO_NOTIFICATIONS = "WARNING: No notifications are configured"
KEYS = "/etc/secrets-backup/.ssh/authorized_keys"


@dataclass
class LabWithHeartbeats:
    """The service, its operators, and the receiver."""

    lab: Lab
    controller: Controller
    receiver: Receiver
    first_run: Run

    def play(self, playbook: str, *arguments: str) -> Run:
        return self.controller.play(playbook, *arguments, jwt=Checkin(self.lab).token("alice"), password=True)

    def login(self, user: str, role: str) -> str:
        login = {"jwt": Checkin(self.lab).token(user), "role": role}
        return self.lab.api(self.lab.active(), "POST", "auth/jwt/login", login).body["auth"]["client_token"]

    def expect_silence_of(self, *nodes: str, within: float = 420) -> None:
        """Wait until the heartbeats of exactly these nodes are overdue."""
        try:
            wait_for(lambda: self.receiver.silent(GRACE) == set(nodes), within, f"the silence of only {nodes}")
        finally:
            for node in self.lab.nodes:
                print(node, self.lab.ssh(node, "cat /var/lib/secrets-heartbeat/report.json", check=False))

    @cached_property
    def order(self) -> list[str]:
        """The nodes in the order of the inventory."""
        settings = json.loads(self.lab.ssh(self.lab.active(), "cat /etc/secrets-heartbeat/settings.json"))
        return [each["node"] for each in settings["members"]]

    def standbys(self) -> list[str]:
        active = self.lab.active()
        return [node for node in self.lab.nodes if node != active]


@pytest.fixture(scope="module")
def service(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[LabWithHeartbeats]:
    """Install the service with the three runs of the README. The heartbeat URLs are added after the first run."""
    with receiving(f"{lab.subnet}.1", lab.nodes) as receiver:
        for controller in controller_with_inventory(lab, tmp_path_factory, "git"):
            controller.set(
                endpoint_names=[{"name": NAME, "candidates": ["infn", "ifca"]}],
                endpoint_failover_dyndns_url="https://dyndns-iisas.lab.test/nic/update",
                endpoint_failover_dyndns_ca_file="{{ vault_cluster_ca_file }}",
                endpoint_failover_dns_servers=[
                    {"name": name, "address": lab.addresses[name]} for name in ("ns-iisas", "ns-ifca")
                ],
                endpoint_secrets={NAME: controller.encrypt(lab.secret(f"dyndns/{NAME}.secret").strip())},
                monitoring_heartbeat_interval=10,
                monitoring_login_probe_interval=10,
                storage_limits_interval=15,
            )
            deployed = LabWithHeartbeats(lab, controller, receiver, controller.play("site", password=True))
            controller.play("operate.unseal", operator="bob")
            urls = {node: controller.encrypt(url) for node, url in receiver.urls.items()}
            controller.set(monitoring_heartbeat_urls=urls)
            assert NO_NOTIFICATIONS not in deployed.play("site").text
            assert receiver.called_since(0) == set(lab.nodes), "site.yml has seen each heartbeat work"
            yield deployed


@pytest.fixture
def undo(service: LabWithHeartbeats) -> Iterator[ExitStack]:
    """Repairs what a test has broken. Afterwards, all nodes must send heartbeats again."""
    with ExitStack() as stack:
        yield stack
    repaired = time.monotonic()
    try:
        wait_for(lambda: service.receiver.called_since(repaired) == set(service.lab.nodes), 420, "a call of each node")
    finally:
        service.expect_silence_of()


def test_the_example_warns_until_notifications_are_configured(lab: Lab, service: LabWithHeartbeats) -> None:
    assert NO_NOTIFICATIONS in service.first_run.text
    assert_all_is_well(lab, service.controller)
    senders = {
        each["sender"] for node in lab.nodes for each in json.loads(lab.ssh(node, "secrets-backup status"))["backups"]
    }
    assert senders == set(lab.nodes)


def test_only_root_can_read_the_urls_and_heartbeats_have_no_body(lab: Lab, service: LabWithHeartbeats) -> None:
    secrets, settings = list(service.receiver.checks), "/etc/secrets-heartbeat/settings.json"
    assert leaks((service.controller.home / "runs.log").read_text(), secrets) == []
    assert lab.secrets_on_host("vault-infn", secrets).split() == [settings]
    assert lab.ssh("vault-infn", f"stat --format '%U %a' {settings}").strip() == "root 600"
    assert {(each.content, each.caller == lab.addresses[each.check]) for each in service.receiver.calls} == {(b"", True)}


def test_two_nodes_with_one_url_are_refused(lab: Lab, service: LabWithHeartbeats) -> None:
    same = json.dumps({"monitoring_heartbeat_urls": dict.fromkeys(lab.nodes, service.receiver.urls["vault-infn"])})
    run = service.controller.run("deploy.monitoring", "-e", same, password=True)
    assert (run.returncode, "Two nodes have the same URL" in run.text, run.recap("changed")) == (2, True, 0)
    assert leaks(run.output, list(service.receiver.checks)) == []


def test_failed_backups_and_a_test_alarm_stop_heartbeats(lab: Lab, service: LabWithHeartbeats, undo: ExitStack) -> None:
    sender, tested, _ = service.order
    undo.callback(lab.ssh, sender, "systemctl start secrets-backup")
    for node in service.order[1:]:
        undo.callback(lab.ssh, node, f"mv {KEYS}.on {KEYS}")
        lab.ssh(node, f"cp -p {KEYS} {KEYS}.on; sed -i '/receive {sender}/d' {KEYS}; ! cmp {KEYS} {KEYS}.on")
    lab.ssh(sender, backups.REQUEST, check=False)
    status, verified = (service.controller.run(each) for each in ("operate.show_status", "deploy.verify"))
    undo.callback(lab.ssh, tested, "systemctl stop secrets-test-alarm")
    service.controller.play("operate.test_alarm", "-e", f"node={tested}")

    for run in (status, verified):
        assert run.returncode == 2
        assert "Permission denied" in run.text.partition(f"secrets-backup.service on {sender} has failed")[2], run.output
    service.expect_silence_of(tested, service.order[-1])
    assert service.receiver.reasons[tested] == f"TestAlarm on {tested}"
    assert f"UnitFailed on {sender}" in service.receiver.reasons[service.order[-1]]


def test_an_outdated_program_on_a_node_is_reported_and_replaced(
    lab: Lab, service: LabWithHeartbeats, undo: ExitStack
) -> None:
    """The program lacks a subcommand that a unit calls."""
    node, older = "vault-ifca", "#!/bin/sh\necho \"invalid choice: '$1'\" >&2\nexit 2\n"
    undo.callback(service.play, "deploy.verify")
    undo.callback(service.play, "deploy.backup")
    lab.ssh(node, "cat > /usr/local/bin/secrets-backup; ! systemctl start secrets-audit-limit", stdin=older)

    status = service.controller.run("operate.show_status").text

    assert f"secrets-audit-limit.service on {node} has failed: invalid choice: 'limit-audit'." in status
    assert f"Programs of another release than this controller's are on {node}: secrets-backup." in status


def start_warning(lab: Lab, node: str, undo: ExitStack) -> None:
    """Cause a warning that only one node sees."""
    undo.callback(lab.ssh, node, "systemctl enable cron")
    lab.ssh(node, "systemctl disable cron")


def test_status_reports_ports_that_the_controller_cannot_reach(
    lab: Lab, service: LabWithHeartbeats, undo: ExitStack
) -> None:
    rule = f"chain in {{ type filter hook input priority 0; ip saddr {lab.subnet}.1 tcp dport {{ 443, 8200 }} drop; }}"
    for node in ("vault-infn", "vault-ifca"):  # one of them has the generic name
        undo.callback(lab.ssh, node, "nft delete table inet only_members")
        lab.ssh(node, "nft --file -", stdin=f"table inet only_members {{\n{rule}\n}}\n")

    status = service.controller.run("operate.show_status")

    assert (status.returncode, "Users are served" in status.text) == (0, False), status.output
    assert "This controller cannot reach port 8200" in status.text


def test_a_mute_in_the_inventory_reaches_the_nodes(lab: Lab, service: LabWithHeartbeats, undo: ExitStack) -> None:
    muted, other, last = service.order
    start_warning(lab, muted, undo)
    assert f"{{check: UnitFailed, host: {muted}, until:" in service.controller.run("operate.show_status").text
    service.expect_silence_of(last)

    until = dt.datetime.now(dt.UTC).replace(microsecond=0) + dt.timedelta(hours=1)
    entry = {"check": "UnitFailed", "host": muted, "until": until, "reason": "ticket 7"}
    expired = entry | {"host": other, "until": dt.date(2020, 1, 1)}
    service.controller.set(monitoring_muted_warnings=[entry, expired])
    service.play("deploy.monitoring")
    service.expect_silence_of()
    status = service.controller.play("operate.show_status").text
    assert f"(ticket 7): cron.service on {muted}" in status
    assert "did not use the muted warnings" not in status


def test_a_misspelt_mute_is_refused(service: LabWithHeartbeats) -> None:
    until = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 2 * 86_400))
    entries = json.dumps({"monitoring_muted_warnings": [{"check": "UnitFaild", "until": until, "reason": "known"}]})
    for playbook in ("operate.validate_inventory", "deploy.monitoring"):
        run = service.controller.run(playbook, "-e", entries, password=True)
        assert (run.returncode, "Did you mean UnitFailed?" in run.text, run.recap("changed")) == (2, True, 0), run.output


def test_a_warning_stops_only_the_warning_heartbeat(lab: Lab, service: LabWithHeartbeats, undo: ExitStack) -> None:
    shared = undo.enter_context(receiving(f"{lab.subnet}.1", ["service", "warning"]))
    undo.callback(service.play, "deploy.monitoring")
    urls = {f"monitoring_heartbeat_{kind}_url": url for kind, url in shared.urls.items()}
    checks, shared.checks = shared.checks, {}
    assert (
        "WARNING: The heartbeat of the service was not accepted"
        in service.play("deploy.monitoring", "-e", json.dumps(urls)).text
    )
    shared.checks = checks
    wait_for(lambda: not shared.silent(GRACE), 240, "calls of both URLs")

    start_warning(lab, service.order[-1], undo)
    wait_for(lambda: shared.silent(GRACE) == {"warning"}, 420, "the silence of the warning URL")
    service.expect_silence_of()


def test_a_drained_node_raises_an_alarm_only_after_its_maintenance_ends(lab: Lab, service: LabWithHeartbeats) -> None:
    node = service.standbys()[0]
    site, began = node.removeprefix("vault-"), time.monotonic()
    service.play("operate.drain_site", "-e", f"site={site} for=1h")
    lab.podman("kill", f"{lab.resource}-{node}")
    killed = time.monotonic()

    def long_enough() -> bool:
        assert service.receiver.silent(2 * GRACE) == set(), f"{time.monotonic() - began:.0f} s after the drain began"
        return service.receiver.called_since(killed + LONG_GRACE) == set(lab.nodes)

    wait_for(long_enough, 300, "calls for all nodes, long after the power cut")
    hold = f"operations/data/holds/{site}"
    token = service.login("alice", "operator")
    stored = lab.api(lab.active(), "GET", hold, token=token).body["data"]["data"]
    ended = lab.api(lab.active(), "PUT", hold, {"data": stored | {"until": int(time.time()) + 5}}, token=token)
    assert ended.status == 200, "the hour is over, and the node is not back"
    service.expect_silence_of(node)
