"""The status: every problem is shown, with its runbook."""

import copy
from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.certificates import certificate_findings
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.keys import DAMAGED
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Finding
from ansible_collections.egi.secrets.plugins.module_utils.node.pages import UNSEAL
from ansible_collections.egi.secrets.plugins.module_utils.node.updates import HostUpdates
from ansible_collections.egi.secrets.plugins.module_utils.node.version import VERSION
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import notifications
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import service_status
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import ServiceFacts, Status, status_of
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import WIDTH, clock, duration, screen
from testkit.messages import Mentions
from testkit.unit.node_reports import NAMES, NODES, NOW, REPORT, SEALED, STOPPED, expiring_in, server, state, tls
from testkit.unit.statuses import HEALTHY, REPORTS, REVOKED, changed, hosts, status_with_facts

BARE = {**STOPPED, "has_raft_data": False}


def test_hosts_that_wait_for_updates_or_a_reboot_are_noted() -> None:
    updates = {
        "a": HostUpdates(3, 0, reboot=False),
        "b": HostUpdates(3, 2, reboot=False),
        "c": HostUpdates(0, 0, reboot=True),
    }
    assert status_of([], REVOKED, service=ServiceFacts(updates={**updates, "d": None})).notes == [
        Mentions("updates", "on b.", "reboot", "on c.", "egi.secrets.operate.update_hosts"),
        Mentions("fails on d,", "apt-get --simulate dist-upgrade"),
    ]


def test_an_intermediate_certificate_that_expires_first_is_reported() -> None:
    file = {**expiring_in(300.0), **{key: expiring_in(3.0)[key] for key in ("not_after", "not_after_seconds")}}
    state = {"running": True, "time": NOW, "tls": {**tls(300.0), "file": file}}
    assert "expires on in 3.0 days" in str(certificate_findings("vault-infn", state)[0])


@pytest.mark.parametrize(
    ("kind", "change"), [("crashed", STOPPED), ("damaged", STOPPED), ("damaged", {"server": SEALED}), ("damaged", BARE)]
)
def test_damaged_server_is_reported_once_with_the_reason(kind: str, change: dict[str, Any]) -> None:
    status = changed(**change, damage={"kind": kind, "why": "has this reason"})

    (finding,) = status.todo
    assert status.nodes[1].state == kind
    assert finding.what.startswith("The server on vault-infn has this reason.")
    assert finding.runbook == "docs/runbooks/damaged-node.md"


def test_the_status_advises_replacing_a_member_with_an_empty_disk() -> None:
    found = changed(**BARE).todo
    assert [(finding.what, finding.runbook) for finding in found if "vault-infn" in finding.what] == [
        (
            Mentions("vault-infn", "no Raft data", "mounted", "egi.secrets.operate.replace_site -e remove=vault-infn."),
            "docs/runbooks/replace-site.md",
        )
    ]


WIPE = "egi.secrets.operate.replace_site -e remove=vault-infn -e wipe=true, which deletes that data"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (STOPPED, f"removed member. Run {WIPE}"),
        ({"server": SEALED}, f"removed member. Run {WIPE}"),
        ({}, f"removed member. If this lasts for a minute, run {WIPE}"),
    ],
)
def test_the_status_advises_wiping_a_removed_member_with_old_data(change: dict[str, Any], expected: str) -> None:
    host_reports = hosts()
    host_reports[0]["state"]["server"]["autopilot"] |= {
        "nodes": {"vault-iisas": True, "vault-ifca": True},
        "failure_tolerance": 0,
    }
    host_reports[1]["state"] |= {"has_raft_data": True, **change}
    (finding,) = status_of(host_reports, REVOKED).todo
    assert finding.what == Mentions("vault-infn is not a member", "has the data")
    assert expected in finding.what
    assert finding.runbook == "docs/runbooks/replace-site.md"
    host_reports[1]["state"]["has_raft_data"] = False
    assert "wipe" not in problems(status_of(host_reports, REVOKED)), "a new host needs no wipe"


def test_the_status_advises_no_wipe_while_the_active_node_is_the_only_member() -> None:
    host_reports = hosts()
    host_reports[0]["state"]["server"]["autopilot"] |= {"nodes": {"vault-iisas": True}, "failure_tolerance": 0}
    host_reports[1]["state"] |= {"has_raft_data": True, "server": SEALED}
    found = problems(status_of(host_reports, REVOKED))
    assert ("Delete nothing until" in found, "wipe" in found) == (True, False)


WAITS = {
    "server": {"health": {"initialized": False, "sealed": True}, "leader": None, "autopilot": None},
    "has_raft_data": False,
}


def test_the_status_advises_unseal_for_a_server_that_is_stopped_until_it_can_join() -> None:
    host_reports = hosts()
    host_reports[0]["state"] |= {"server": SEALED, "has_raft_data": True}
    for host in host_reports[1:]:
        host["state"] |= BARE | {"starts_at_boot": False, "tls_files": [{"mode": "0644"}] * 3}

    found = problems(status_of(host_reports, REVOKED))

    assert "vault-infn has not joined yet. Run egi.secrets.operate.unseal, which starts it" in found
    assert "replace_site" not in found


@pytest.mark.parametrize("change", [BARE, WAITS])
def test_the_status_advises_replace_site_for_a_host_that_has_not_joined(change: dict[str, Any]) -> None:
    host_reports = hosts()
    host_reports[0]["state"]["server"]["autopilot"] |= {
        "nodes": {"vault-iisas": True, "vault-ifca": True},
        "failure_tolerance": 0,
    }
    host_reports[1]["state"] |= change
    (finding,) = status_of(host_reports, REVOKED).todo
    assert finding.what == Mentions("vault-infn has not joined", "egi.secrets.operate.replace_site,")
    assert finding.runbook == "docs/runbooks/replace-site.md"


def test_the_status_advises_a_restore_before_an_installation_if_no_node_has_data() -> None:
    host_reports = hosts()
    for host, change in zip(host_reports, (BARE, WAITS, BARE), strict=True):
        host["state"] |= change
    findings = status_of(host_reports, None).todo
    assert [finding.runbook for finding in findings] == ["docs/runbooks/restore-cluster.md"] * 3
    assert findings[1].what == Mentions("vault-infn has no Raft data", "are mounted", "restore a backup", "new service")
    host_reports[0]["state"] |= {"running": True, "server": SEALED, "has_raft_data": True}
    findings = status_of(host_reports, None).todo
    assert [finding.runbook.rpartition("/")[2] for finding in findings] == ["replace-site.md", "unseal.md", "unseal.md"]
    assert "When a node is active" in findings[0].what


def test_a_joining_host_is_reported_as_sealed() -> None:
    host_reports = hosts()
    host_reports[1]["state"] |= {"server": SEALED, "has_raft_data": False}
    host_reports[0]["state"]["server"]["autopilot"] |= {
        "nodes": {"vault-iisas": True, "vault-ifca": True},
        "failure_tolerance": 0,
    }
    assert "vault-infn is sealed" in problems(status_of(host_reports, REVOKED))


def test_ports_on_which_the_server_does_not_listen_are_reported() -> None:
    own, other = {"pid": 7, "command": "bao"}, {"pid": 9, "command": "nginx"}
    (finding,) = changed(ports={"8200": own, "8201": other}).todo
    assert finding.what == Mentions("vault-infn", "port 8201: nginx (pid 9)")
    assert finding.runbook == UNSEAL
    (finding,) = changed(ports={"8200": own, "8201": None}).todo
    assert finding.what == Mentions("vault-infn", "port 8201", "closed")
    pending = changed(ports={"8200": own, "8201": None, "443": None}, restart_pending=["openbao.hcl changed"])
    assert "does not listen" not in str(pending.todo), "the restart opens the port"
    assert changed(ports={"8200": own, "8201": {"pid": None, "command": None}}).todo == [], "the process is unknown"
    sealed = {"8200": own, "8201": None}
    assert "does not listen" not in str(changed(server=SEALED, ports=sealed).todo), "unsealing opens the port"
    assert "does not listen on port 8200: nginx" in str(changed(**STOPPED | {"ports": {"8200": other}}).todo)


def test_a_wrong_firewall_and_a_disabled_unit_are_reported() -> None:
    findings = changed(firewall_correct=False, starts_at_boot=False).todo
    assert [finding.runbook for finding in findings] == ["docs/runbooks/stand-up.md"] * 2
    assert findings[0].what == Mentions("firewall of vault-infn", "wrong list")
    assert "vault-infn will not start" in findings[1].what
    assert changed(firewall_correct=None).todo == [], "it could not be compared"


def test_removed_firewall_rules_are_not_called_a_wrong_list() -> None:
    (finding,) = changed(firewall_correct=False, firewall_removed=True).todo
    assert finding.what == Mentions("not loaded on vault-infn", "systemctl reload nftables")
    assert "wrong list" not in finding.what


@pytest.mark.parametrize("missing", ["unreachable", "failed", "not asked"])
def test_an_active_node_that_was_not_read_is_not_called_inactive(missing: str) -> None:
    nodes = hosts()
    nodes[0] |= {"state": None, "missing": missing, "why": "Your password has expired", "api_role": "active"}
    status = status_of(nodes, REVOKED)
    assert status.configuration == "Configuration: not compared, because the state of the active node was not read."
    assert "no node is active" not in screen(status).lower()


def test_unknown_addresses_are_reported_once() -> None:
    nodes = [host | {"address_error": "vault-ifca.example: NXDOMAIN", "state": host["state"] | {"firewall_correct": None}}
             for host in hosts()]  # fmt: skip
    (finding,) = status_of(nodes, REVOKED).todo
    assert "Firewalls could not be compared" in finding.what
    assert "vault-ifca.example: NXDOMAIN." in finding.what


def test_a_cluster_of_two_is_reported() -> None:
    two = hosts()[:2]
    two[0]["state"]["server"]["autopilot"] |= {"nodes": {"vault-iisas": True, "vault-infn": True}, "failure_tolerance": 0}
    (finding,) = status_of(two, REVOKED).todo
    assert finding.what == Mentions("2 members", "Add a site")


def reported(**change: Any) -> Status:
    """Return the status with these changes in the reports of all checkers."""
    return status_with_facts(checkers=[report | change for report in REPORTS])


def problems(status: Status) -> str:
    return "\n".join(str(finding) for finding in status.todo)


def test_a_healthy_service_has_no_problems() -> None:
    status = status_with_facts(drift=[])
    assert status.todo == []
    assert status.notes == []
    lines = screen(status).splitlines()
    assert lines[0] == "Nothing needs doing."
    assert lines[3].split("  ")[0] == "vault-iisas"
    assert " ".join(lines[3].split()) == "vault-iisas iisas active 2.7.2 2 h yes 0 <10 ms 100 d 60 % 3 s -"
    assert "vault.example is at infn (DNS server 192.0.2.1: infn; 192.0.2.2: infn)." in lines
    assert "The newest verified backup is 25 min old, at vault-ifca." in lines


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (
            {"restart_pending": ["openbao.hcl changed"]},
            ["Restart pending on vault-infn", "openbao.hcl", "#restart-pending"],
        ),
        ({"reload_pending": ["another certificate"]}, ["Reload pending on vault-infn", "rotate_tls", "rotate-tls.md"]),
        (STOPPED, ["The server on vault-infn is stopped", "health-checks.md#"]),
        ({"server": None, "tls": tls(None)}, ["The server on vault-infn does not respond", "health-checks.md#"]),
        ({"server": SEALED}, ["vault-infn is sealed", "operate.unseal", "unseal.md"]),
        ({"filesystems": {"/var/log/openbao": {"free_percent": 3.0}}}, ["3.0 %", "/var/log/openbao", "vault-infn"]),
        (
            {"filesystems": {"/var/lib/openbao": None}},
            ["The filesystem of /var/lib/openbao on vault-infn cannot be read"],
        ),
        (
            {"server": server(leader=None)},
            ["These nodes know no active node: vault-infn", "Run this again", "health-checks.md#"],
        ),
        (
            {"server": server(leader="https://x:8200")},
            ["vault-iisas is active", "follow another one: vault-infn (https://x:8200)"],
        ),
        ({"server": server(applied=None)}, ["It is not known how far vault-infn is behind", "Run this again"]),
    ],
)
def test_each_problem_has_its_remedy(change: dict[str, Any], expected: list[str]) -> None:
    (finding,) = changed(**change).todo
    assert [word for word in expected if word not in str(finding)] == []


def test_expiring_and_untrusted_certificates_are_reported() -> None:
    text = problems(changed(tls=tls(100, 5, name="certificate has expired")))
    assert "The certificate of vault-infn expires on in 5 days" in text, "every port counts"
    assert text == Mentions("not trust", "vault-infn on ports 8200, 8201: certificate has expired")


def test_unresponsive_listener_is_reported() -> None:
    status = changed(tls=tls(None, None))
    (finding,) = status.todo
    assert "not respond on ports 8200, 8201: Connection refused" in finding.what
    assert [node.tls_days for node in status.nodes] == [100, None, 100]
    (finding,) = changed(tls=tls(100, None)).todo
    assert finding.what == Mentions("vault-infn is running", "not respond on port 8201")
    (finding,) = changed(**STOPPED, tls=tls(None)).todo
    assert "is stopped" in finding.what, "the missing listener is a consequence"


def test_a_ca_that_expires_is_reported_early() -> None:
    (finding,) = changed(tls=tls(100, ca=90)).todo
    assert finding.what == Mentions("CA CN=a ", "vault-infn", "in 90 days")
    assert finding.runbook == "docs/runbooks/rotate-tls.md"


def test_a_ca_that_is_being_replaced_is_a_note() -> None:
    status = changed(tls=tls(100, trust=("a", "old")))
    assert status.todo == []
    assert any(note == Mentions("CA CN=old,", "no listener") for note in status.notes)
    silent = [host | {"state": host["state"] | {"tls": tls(None) | {"authorities": []}}} for host in hosts()]
    assert not any("change of the CA" in note for note in status_of(silent, REVOKED).notes), (
        "without a listener this is unknown"
    )


def test_a_host_that_was_not_reached_is_shown() -> None:
    host_reports = hosts()
    host_reports[2]["state"] = None
    status = status_of(host_reports, REVOKED)
    assert "unreachable" in screen(status)
    assert "vault-ifca cannot be reached by SSH" in problems(status)


def test_the_loss_of_two_of_three_sites_leads_to_its_runbook() -> None:
    host_reports = hosts()
    for host in host_reports[1:]:
        host |= {"state": None, "missing": "unreachable", "why": "No route to host"}
    first = status_of(host_reports, REVOKED).todo[0]
    assert first.runbook == "docs/runbooks/recover-quorum.md"
    assert "vault-infn, vault-ifca cannot be reached" in first.what


def test_a_failed_host_is_not_called_unreachable() -> None:
    host_reports = hosts()
    host_reports[1] |= {"state": None, "missing": "failed", "why": "Missing sudo password"}
    host_reports[2] |= {"state": None, "missing": "unreachable", "why": "Permission denied (publickey)"}
    status = status_of(host_reports, REVOKED)
    assert [node.state for node in status.nodes] == ["active", "failed", "unreachable"]
    assert problems(status) == Mentions("vault-infn could not be read: Missing sudo password", "about sudo")
    assert problems(status) == Mentions("vault-ifca cannot be reached", "Permission denied (publickey)", "host is running")


def test_a_host_excluded_by_limit_is_a_note() -> None:
    host_reports = hosts()
    host_reports[0] |= {"state": None, "missing": "not asked"}
    status = status_of(host_reports, REVOKED, (), HEALTHY)
    assert status.todo == []
    assert status.nodes[0].state == "not asked"
    assert "Only a part of the service was checked, without vault-iisas (--limit)." in status.notes


def test_an_unreadable_bundle_is_reported() -> None:
    host_reports = hosts()
    host_reports[1]["why"] = "unseal-bundle.json is a directory"
    (finding,) = status_of(host_reports, REVOKED).todo
    assert finding.what == Mentions("unseal bundle", "vault-infn", "unseal-bundle.json is a directory")


def test_status_works_before_the_cluster_is_initialised() -> None:
    bare = state() | {"running": False, "process": None, "server": None, "audit": {"/log": None}}
    host_reports = [{"node_id": name, "site": name[6:], "state": bare} for name in NODES]
    status = status_of(host_reports, None)
    assert [node.state for node in status.nodes] == ["stopped"] * 3
    assert {node.voter for node in status.nodes} == {None}
    assert "No node that was reached is active." in screen(status)


def test_lagging_and_non_voting_nodes_are_reported() -> None:
    host_reports = hosts()
    host_reports[0]["state"]["server"]["applied_index"] = 5000
    host_reports[0]["state"]["server"]["autopilot"] |= {"nodes": dict.fromkeys(NODES[:2], True), "failure_tolerance": 0}
    status = status_of(host_reports, REVOKED)
    assert [node.behind for node in status.nodes] == [0, 4958, 4958]
    assert [node.voter for node in status.nodes] == [True, True, False]
    assert "vault-infn is 4958 Raft entries behind the active node" in problems(status)
    assert "not members of Raft: vault-ifca" in problems(status)


@pytest.mark.parametrize(
    ("audit", "expected"),
    [
        (None, "The audit file /log of the active node vault-iisas does not exist"),
        ({"modified": NOW, "open": False}, "The audit file /log on vault-iisas was replaced"),
        ({"modified": NOW, "open": False}, "make vault-iisas step down"),
        ({"modified": NOW - 600, "open": True}, "has written nothing to /log for 600 s"),
    ],
)
def test_an_audit_file_that_the_active_node_does_not_write_is_reported(audit: object, expected: str) -> None:
    host_reports = hosts()
    host_reports[0]["state"] = host_reports[0]["state"] | {"audit": {"/log": audit}}
    assert expected in problems(status_of(host_reports, REVOKED, (), HEALTHY))
    # A standby writes little, so its audit file is not checked.
    host_reports = hosts()
    host_reports[1]["state"] = host_reports[1]["state"] | {"audit": {"/log": audit}}
    assert problems(status_of(host_reports, REVOKED, (), HEALTHY)) == ""


def test_clocks_are_reported_only_if_the_difference_is_certain() -> None:
    assert "clock of vault-infn is 2.0 s ahead of that of vault-iisas" in problems(
        status_with_facts(clocks={"vault-iisas": (0.0, 0.3), "vault-infn": (2.0, 0.3)})
    )
    assert problems(status_with_facts(clocks={"vault-iisas": (0.0, 0.6), "vault-infn": (2.0, 0.6)})) == ""
    assert problems(status_with_facts(clocks={})) == ""
    vague = {"vault-iisas": (0.0, 0.01), "vault-infn": (1.5, 0.01), "vault-ifca": (1.6, 5.0)}
    assert "clock of vault-infn is 1.5 s ahead of that of vault-iisas" in problems(status_with_facts(clocks=vague))
    assert (clock(0.0123, 0.004), clock(-2.34, 0.1), clock(0.001, 0.004)) == ("+12 ms", "-2.3 s", "<4 ms")


def test_a_note_is_not_also_labelled_as_a_warning() -> None:
    notes = notifications.warnings({"vault": ["a"]}, {"a": {}})
    text = screen(replace(status_with_facts(), notes=notes))
    assert "Note: No notifications are configured." in text
    assert "WARNING" not in text


def test_an_unreadable_clock_is_a_note() -> None:
    (note,) = status_with_facts(clocks={"vault-iisas": (0.0, 0.01)}).notes
    assert note == Mentions("clock of vault-infn, vault-ifca could not", "API does not respond")
    (note,) = status_with_facts(clocks={}, clocks_error="The CA file is empty.").notes
    assert note == Mentions("clock of vault-iisas, vault-infn, vault-ifca", "The CA file is empty")
    assert not any("clock" in note for note in changed(server=SEALED).notes if "vault-infn" in note), "it is sealed"


def placed(at: str | None, *servers: tuple[str, str]) -> dict[str, Any]:
    """Return the `names` section of a checker report, with the name at site `at`. `servers` are (answer, error) pairs."""
    dns_answers = {f"192.0.2.{number}": {"at": where, "error": error} for number, (where, error) in enumerate(servers, 1)}
    here: dict[str, Any] = {**REPORT["names"]["vault.example"], "at": at, "servers": dns_answers}
    return {"vault.example": here}


def serving(value: bool | None, why: str = "") -> dict[str, Any]:
    """Return the `sites` section of a checker report, with the serving status of infn set to `value`."""
    sites: dict[str, Any] = copy.deepcopy(REPORT["sites"])
    sites["infn"]["names"]["vault.example"] = {"serving": value, "why": why, "for": 9}
    return sites


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"names": placed(None, ("infn", ""), ("ifca", ""))}, "different records of vault.example"),
        ({"names": placed(None)}, "No checker has asked the DNS servers for vault.example yet"),
        ({"names": placed("no record", ("", ""))}, "DNS has no record of vault.example. The checkers move it"),
        ({"names": placed("192.0.2.9", ("192.0.2.9", ""))}, "vault.example to 192.0.2.9, which is not a site"),
        (
            {"names": placed("infn, ifca", ("infn, ifca", ""))},
            "vault.example to infn, ifca, more than one",
        ),
        (
            {"sites": serving(False, "sealed")},
            "DNS sends users of vault.example to infn, which does not serve them (sealed).",
        ),
        ({"sites": serving(None)}, "No checker knows yet whether infn serves vault.example"),
        ({"names": {}}, "infn, iisas, ifca do not know vault.example"),
    ],
)
def test_misdirected_generic_names_are_reported(change: dict[str, Any], expected: str) -> None:
    (finding,) = reported(**change).todo
    assert expected in finding.what
    assert finding.runbook == "docs/failover.md"


def test_equal_alarms_are_shown_once_with_their_checkers() -> None:
    mute = {"key": "dns vault.example 192.0.2.2", "text": "192.0.2.2 does not answer.", "told": True}
    deaf = REPORTS[1] | {
        "names": placed("infn", ("infn", ""), ("", "no answer")),
        "alarms": [mute, {"key": "other", "text": "No login.", "told": True}],
    }
    full = [
        each | {"alarms": [{"key": "disk", "text": "Its disk is full.", "told": True}]} for each in (REPORTS[0], REPORTS[2])
    ]
    status = status_with_facts(checkers=[full[0], deaf, full[1]])
    assert [finding.what for finding in status.todo] == [
        "The checkers at infn, ifca report: Its disk is full.",
        "The checker at iisas reports: DNS server 192.0.2.2 does not respond for vault.example: no answer.",
        "The checker at iisas reports: No login.",
    ]
    assert [finding.runbook for finding in status.todo] == ["docs/failover.md", "docs/dns.md", "docs/failover.md"]


def test_an_alarm_seen_in_only_one_check_is_ignored() -> None:
    once = {"key": "dns vault.example 192.0.2.2", "text": "192.0.2.2 does not answer.", "told": False}
    status = reported(names=placed("infn", ("infn", ""), ("", "no answer")), alarms=[once])
    assert status.todo == []
    assert "192.0.2.2: no answer" in screen(status)
    assert reported(names=placed(None, ("", "no answer"), ("", "no answer")), alarms=[once]).todo == []


@pytest.mark.parametrize(
    ("report", "expected"),
    [
        (None, "iisas gives no report. Check `journalctl -t endpoint-failover`"),
        (
            REPORTS[1] | {"age": 90.0, "alarms": [{"key": "other", "text": "old news", "told": True}]},
            "The checker at iisas has made no check for 90 s. Check",
        ),
        (REPORTS[1] | {"age": None, "memory": "No disk."}, "The checker at iisas has made no check yet (No disk.). Check"),
    ],
)
def test_a_silent_checker_is_named(report: dict[str, Any] | None, expected: str) -> None:
    (finding,) = status_with_facts(checkers=[REPORTS[0], report, REPORTS[2]]).todo
    assert expected in finding.what


def test_the_checker_of_an_unreachable_host_is_not_reported() -> None:
    host_reports = hosts()
    host_reports[0]["state"] = None
    status = status_of(host_reports, REVOKED, (), replace(HEALTHY, checkers=[None, *REPORTS[::2]]))
    assert "checker at iisas" not in problems(status)


def test_holds_and_locks_are_shown_but_are_no_problems() -> None:
    sites = copy.deepcopy(REPORT["sites"])
    sites["iisas"]["hold"] = {"until": NOW, "by": "alice", "why": "new disks"}
    status = reported(sites=sites)
    assert "iisas is held until 2027-01-15 08:00:00 UTC by alice (new disks)." in screen(status)
    assert status.todo == []
    assert "alice has held the lock" in screen(status_with_facts(lock="alice has held the lock."))


def test_a_free_lock_is_shown_only_if_it_was_read() -> None:
    assert "Nobody is changing the service." in screen(status_with_facts(lock=""))
    assert "changing the service" not in screen(status_with_facts(lock=None))
    refused = status_with_facts(lock=None, lock_error="permission denied.")
    assert refused.notes == [Mentions("lock could not be read: permission denied")]
    assert refused.todo == []


def test_silent_checkers_are_reported_only_if_generic_names_are_configured() -> None:
    assert status_with_facts(checkers=[None, None], names=()).todo == []
    assert "No checker made a check" in problems(status_with_facts(checkers=[REPORT | {"age": 90.0}]))


def test_names_without_any_checker_report_are_a_problem() -> None:
    (finding,) = status_with_facts(checkers=[None, None, None], names=NAMES).todo
    assert "No checker made a check" in finding.what
    assert "egi.secrets.deploy.failover" in finding.what
    assert finding.runbook == "docs/failover.md"


def test_an_idle_audit_file_is_reported_only_if_generic_names_are_configured() -> None:
    host_reports = hosts()
    host_reports[0]["state"] = host_reports[0]["state"] | {"audit": {"/log": {"modified": NOW - 600, "open": True}}}
    silent = replace(HEALTHY, checkers=[None, None, None], names=())
    assert "has written nothing to /log for 600 s" in problems(
        status_of(host_reports, REVOKED, (), replace(silent, names=NAMES))
    )
    assert problems(status_of(host_reports, REVOKED, (), silent)) == ""


def test_every_line_fits_the_screen() -> None:
    host_reports = hosts()
    host_reports[1]["state"] = None
    host_reports[0]["state"] |= {"restart_pending": ["a reason that is rather long " * 9]}
    status = status_of(host_reports, None, [DAMAGED.found("The unseal bundle on vault-infn is damaged.")], HEALTHY)
    assert max(map(len, screen(status).splitlines())) <= WIDTH
    assert all(isinstance(finding, Finding) and finding.runbook.startswith("docs/") for finding in status.todo)


def test_the_first_root_token_is_a_note_until_it_is_revoked() -> None:
    valid = replace(REVOKED, revoked_at=None)
    status = status_of(hosts(), valid, (), HEALTHY)
    assert "first root token is still valid, and alice" in screen(status)
    assert status.todo == []


def test_a_lost_bundle_is_a_note() -> None:
    text = screen(status_of(hosts(), None))
    assert "has an unseal bundle" in text


def test_a_damaged_copy_of_the_bundle_is_a_problem() -> None:
    assert "damaged" in screen(status_of(hosts(), REVOKED, [DAMAGED.found("The unseal bundle on vault-infn is damaged.")]))


def test_durations_are_formatted() -> None:
    assert [duration(each) for each in (-1, 59, 60, 7200, 200_000)] == ["0 s", "59 s", "1 min", "2 h", "2 d"]


@pytest.mark.parametrize(
    ("outcome", "expected"),
    [
        (None, "Configuration: not compared. Set OIDC_AGENT_ACCOUNT, OIDC_ACCESS_TOKEN or VAULT_TOKEN"),
        ({"skipped": True}, "Configuration: not compared. Set OIDC_AGENT_ACCOUNT, OIDC_ACCESS_TOKEN"),
        ({"failed": True, "msg": "The login was refused."}, "Configuration: not compared. The login was refused."),
        ({"plan": [], "foreign": []}, "Configuration: as in the inventory."),
    ],
)
def test_the_status_says_whether_the_configuration_was_compared(outcome: dict[str, Any] | None, expected: str) -> None:
    status = service_status(inventory(vault_config_outcome=outcome) if outcome else inventory())
    assert bool(status.todo) is bool(outcome and outcome.get("failed"))
    assert expected in " ".join(screen(status).split())


def test_status_reports_an_error_that_prevents_comparing_the_configuration() -> None:
    text = " ".join(screen(service_status(inventory(vault_cluster_compare_error="No vault secrets were found."))).split())
    assert text == Mentions("To do:", "not be compared", "No vault secrets were found")
    assert "OIDC_ACCESS_TOKEN" not in text
    assert "Nothing needs doing" not in text


def test_a_changed_policy_is_a_problem() -> None:
    plan = [{"action": "update", "id": "policy:personal"}]
    status = service_status(inventory(vault_config_outcome={"plan": plan, "foreign": ["policy:by-hand"]}))
    (finding,) = status.todo
    assert finding.what.startswith("The configuration differs from the inventory: update policy:personal.")
    assert finding.runbook == "docs/runbooks/pull-request.md#show-drift"
    assert "Nothing needs doing" not in screen(status)
    assert any("policy:by-hand" in note for note in status.notes)


@pytest.mark.parametrize(
    ("release", "check", "expected"),
    [
        ("1.5.0", "ProgramsDiffer", f"egi.secrets.site has not run yet with {VERSION}"),
        ("", "ProgramsDiffer", "roles of an earlier release"),
        ("99.0.0", "ProgramsDiffer", f"this controller has {VERSION}. Update it"),
        (VERSION, "ChangedByHand", "deploy.config corrects it"),
    ],
)
def test_policies_of_another_release_are_not_changed_by_hand(release: str, check: str, expected: str) -> None:
    outcome = {"plan": [{"action": "update", "id": "policy:operator"}], "foreign": []}
    report = {"api": {"configured_by": release}}
    status = service_status(inventory(vault_config_outcome=outcome, vault_server_report=report))

    (finding,) = status.todo
    assert (finding.check.name, finding.what) == (check, Mentions(expected))
    assert "update policy:operator" in finding.what
    assert ("ChangedByHand" in screen(status)) == (release == VERSION)


def test_a_secret_that_was_not_compared_is_named() -> None:
    outcome = {"plan": [], "foreign": [], "not_compared": ["The secret x was not compared."]}
    status = service_status(inventory(vault_config_outcome=outcome))
    assert (list(status.todo), "The secret x was not compared." in screen(status)) == ([], True)


def inventory(**found: Any) -> list[dict[str, Any]]:
    """Variables of healthy hosts, with further results of tasks."""
    return [
        {"vault_node_id": host["node_id"], "site_name": host["site"], "vault_server_state": host["state"],
         "vault_server_state_result": {"state": host["state"]}, **found}
        for host in hosts()
    ]  # fmt: skip


# --- one problem for each cause

NOT_SERVED = [
    {"key": f"site infn {name}", "text": f"infn does not serve {name}: sealed.", "told": True}
    for name in ("one.example", "two.example")
]
SILENT = {"key": "observer infn", "text": "The checker at infn is silent.", "told": True}
STALLED = [
    {"key": "cluster", "text": "No site takes a write (sealed); nothing is moved.", "told": True},
    {"key": "login", "text": "The cluster does not take this checker's login: sealed.", "told": True},
    {
        "key": "nowhere one.example",
        "text": "one.example has nowhere to go: infn is down: sealed, and no other candidate serves unheld.",
        "told": True,
    },
]


def checker_reports(
    *alarms: dict[str, Any], at: str = "ifca", by: tuple[str, ...] = ("iisas", "infn", "ifca")
) -> ServiceFacts:
    """Reports of checkers about two names at a site, with alarms."""
    name = REPORT["names"]["vault.example"]
    servers = {"192.0.2.1": {"at": at, "error": ""}}
    down = any(alarm["key"].startswith("site infn") for alarm in alarms)
    sites = {
        site: {"hold": None, "names": {each: {"serving": site != "infn" or not down, "why": "sealed"} for each in TWO}}
        for site in REPORT["sites"]
    }
    report = REPORT | {
        "names": {each: name | {"at": at, "servers": servers} for each in TWO},
        "sites": sites,
        "alarms": alarms,
    }
    return replace(
        HEALTHY, names=TWO, checkers=[report | {"observer": site} if site in by else None for site in REPORT["sites"]]
    )


TWO = ("one.example", "two.example")


def unhealthy(*names: str) -> list[dict[str, Any]]:
    """Hosts whose autopilot reports these members as unhealthy."""
    host_reports = copy.deepcopy(hosts())
    host_reports[0]["state"]["server"]["autopilot"] |= {"healthy": False, "failure_tolerance": 0,
                                                 "nodes": {name: name not in names for name in NODES}}  # fmt: skip
    return host_reports


def only_problem(host_reports: list[dict[str, Any]], beside: ServiceFacts) -> str:
    (finding,) = status_of(host_reports, REVOKED, (), beside).todo
    return finding.what


def test_a_sealed_node_is_reported_once() -> None:
    host_reports = unhealthy("vault-infn")
    host_reports[1]["state"]["server"] = SEALED
    for at in ("ifca", "infn"):
        assert only_problem(host_reports, checker_reports(*NOT_SERVED, at=at)).startswith("vault-infn is sealed. Unseal it")


def test_a_host_that_is_down_is_reported_once() -> None:
    host_reports = unhealthy("vault-infn")
    host_reports[1]["state"] = None
    assert "vault-infn cannot be reached by SSH" in only_problem(
        host_reports, checker_reports(*NOT_SERVED, SILENT, by=("iisas", "ifca"))
    )


def test_a_sealed_majority_is_reported_once() -> None:
    host_reports = copy.deepcopy(hosts())
    host_reports[0]["state"]["server"] = server(leader=None)
    for host in host_reports[1:]:
        host["state"]["server"] = SEALED
    message = only_problem(host_reports, checker_reports(*NOT_SERVED, *STALLED, SILENT, at="infn"))
    assert message == Mentions("vault-infn, vault-ifca are sealed", "egi.secrets.operate.unseal")


def test_a_missing_leader_among_unsealed_nodes_is_reported_once() -> None:
    host_reports = copy.deepcopy(hosts())
    for host in host_reports:
        host["state"]["server"] = server(leader=None)
    assert only_problem(host_reports, checker_reports(*NOT_SERVED, *STALLED, SILENT, at="infn")).startswith(
        "No node is active"
    )


def test_a_stopped_checker_is_reported_once() -> None:
    assert "The checker at infn gives no report" in only_problem(hosts(), checker_reports(SILENT, by=("iisas", "ifca")))


def test_a_site_that_fails_for_two_names_is_reported_once() -> None:
    assert only_problem(hosts(), checker_reports(*NOT_SERVED)).endswith(
        "report: infn does not serve one.example, two.example: sealed."
    )
    there = only_problem(hosts(), checker_reports(*NOT_SERVED, at="infn"))
    assert there == Mentions("users of one.example, two.example to infn", "(sealed)")
