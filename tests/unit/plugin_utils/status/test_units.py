"""How the status reports failed systemd units, outdated programs, pending updates and missing notification settings."""

from pathlib import Path

import pytest
from ansible.parsing.vault import EncryptedString

from ansible_collections.egi.secrets.plugins.filter.files import program_files
from ansible_collections.egi.secrets.plugins.filter.hosts import with_report
from ansible_collections.egi.secrets.plugins.module_utils.node import program_versions, unit_start
from ansible_collections.egi.secrets.plugins.module_utils.node.updates import HostUpdates
from ansible_collections.egi.secrets.plugins.module_utils.products import PRODUCTS
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import notifications, units_status
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status, with_reports
from testkit.inventories import Inventory
from testkit.paths import ROOT
from testkit.unit.node_reports import NODES, NOW, SEALED, elected, evaluated, state
from testkit.unit.statuses import status_with_facts

FAILED = {"unit": "secrets-budgets.service", "state": "failed", "reason": "No node is active", "ago": 20.0}
DOWN = {"unreachable": True, "msg": "No route"}


def host(name, group="vault", *, faults=(), programs=(), report=None, **node):
    parts = {"units": {"registered": ["a.timer"], "faults": list(faults), "test_alarm": False}, "programs": dict(programs)}
    parts |= {"state": state() | node, "member": {"bundle": ""}} if group == "vault" else {}
    return with_report(
        {"inventory_hostname": name, "group_names": [group], "vault_server_report": report or {"parts": parts}}
    )


def status(*hosts):
    parts = {host["inventory_hostname"]: host["vault_server_report"].get("parts", {}) for host in hosts}
    nodes = [host["inventory_hostname"] for host in hosts if "vault" in host["group_names"]]
    report = evaluated("units", {name: parts[name].get("state") for name in nodes}, parts=parts)
    return with_reports(Status([], "", ""), [report, *units_status.reports(hosts)])


@pytest.mark.parametrize("group", units_status.GROUPS)
def test_a_failed_job_is_named_with_its_reason_on_each_kind_of_host(group):
    (finding,) = status(host("a", group, faults=[FAILED]), host("b", **elected(3600))).todo
    assert finding.what.startswith("secrets-budgets.service on a has failed: No node is active.")


@pytest.mark.parametrize(
    "other", [elected(15), {"process": {"pid": 7, "started": NOW - 10}}, {"server": SEALED}, {"report": DOWN}], ids=str
)
def test_election_or_restart_suppresses_failed_jobs_but_not_services(other):
    crashed = {"unit": "mtail.service", "state": "failed", "reason": "Out of memory"}
    found = status(host("a", faults=[FAILED, crashed]), host("b", **other))
    assert [finding.what.split()[0] for finding in found.todo] == ["mtail.service"]
    assert "No node is active. Its timer tries again." in found.notes[0]


@pytest.mark.parametrize("away", [{"server": SEALED}, {"report": DOWN}], ids=str)
def test_absent_node_does_not_suppress_failed_jobs_of_other_nodes(away):
    (finding,) = status(host("a", faults=[FAILED]), host("b", **elected(3600)), host("c", **away)).todo
    assert finding.what.startswith("secrets-budgets.service on a has failed")


def test_failed_jobs_of_a_sealed_node_are_not_a_problem():
    assert status(host("a", faults=[FAILED], server=SEALED), host("b", **elected(3600))).todo == []


@pytest.mark.parametrize(("group", "problems", "left_out"), [("dyndns", 1, []), ("team_hosts", 0, ["a"]), ("backup", 0, [])])
def test_host_that_is_down_is_reported_once(group, problems, left_out):
    found = status(host("a", group, report=DOWN))
    assert (len(found.todo), found.not_checked) == (problems, left_out)


@pytest.mark.parametrize("changed", ["", "bin/secrets-backup", "lib/secrets-backup/secrets_node/programs/backup/old.py"])
def test_an_installed_program_from_another_release_is_reported(tmp_path, changed):
    for folder in ("bin", "lib"):
        (tmp_path / folder).mkdir()
    for entry in program_files("backup", f"{tmp_path}/lib/secrets-backup"):
        Path(entry["path"]).write_text(entry["content"]) if "content" in entry else Path(entry["path"]).mkdir()
    (tmp_path / "lib/secrets-backup/launcher.conf").write_text("python=python3\npackage=backup\n")
    (tmp_path / "bin/secrets-backup").write_bytes((ROOT / "roles/host_program/files/launcher").read_bytes())
    if changed:
        (tmp_path / changed).write_text("# of an earlier release\n")

    found = status(*(host(name, programs=program_versions.installed(tmp_path)) for name in "ab")).todo

    assert ["are on a, b: secrets-backup." in finding.what for finding in found] == [True] * bool(changed)


@pytest.mark.parametrize("unit", [each.unit for each in PRODUCTS.values()])
def test_unit_start_refuses_the_servers_unit(unit):
    with pytest.raises(unit_start.UnitError, match="upgrade_cluster"):
        unit_start.apply([unit_start.DesiredUnit(unit)], check=True)


@pytest.mark.parametrize(
    ("lines", "overdue"),
    [
        (["Old packages", "Inst libc6 (Debian-Security:12/stable-security)"], True),
        (["/boot/vmlinuz-6.1", "Old reboot"], True),
        (["Old packages", "Inst tzdata (Debian:12/stable)"], False),
        (["Inst libc6 (Debian-Security:12/stable-security)"], False),
    ],
)
def test_security_updates_are_a_problem_after_a_month(lines, overdue):
    found = status_with_facts(updates={"a": HostUpdates.from_simulation(lines)})
    assert [finding.alert for finding in found.todo] == ["SecretsUpdatesOverdue"] * overdue


URLS = {"monitoring_heartbeat_urls": dict.fromkeys(NODES, "https://example.org")}
MAIL = {"monitoring_server_mail_to": "a@example.org", "monitoring_server_smtp": "mail:25"}


@pytest.mark.parametrize(
    ("monitors", "variables", "expected"),
    [
        ([], {}, "No notifications are configured"),
        ([], URLS, ""),
        ([], {"monitoring_heartbeat_urls": dict.fromkeys(NODES[1:], "")}, "if vault-iisas fails"),
        ([], {"monitoring_clients": ["192.0.2.1"]}, ""),
        (["m"], {}, "Nobody gets the alerts of m. Set"),
        (["m"], MAIL | {"monitoring_server_smtp": ""}, "no role installs one"),
        (["m"], MAIL, "Nobody is notified if m fails"),
        (["m"], MAIL | {"monitoring_server_heartbeat_url": "https://example.org"}, ""),
        (["m"], MAIL | URLS, ""),
    ],
)
def test_missing_notification_settings_cause_a_warning(monitors, variables, expected):
    found = notifications.warnings({"vault": NODES, "monitoring": monitors}, dict.fromkeys([*NODES, *monitors], variables))
    assert [expected in each for each in found] == [True] * bool(expected)


def test_the_example_warns_until_heartbeat_urls_are_set_even_if_encrypted():
    def warnings(**facts):
        variables = Inventory(ROOT / "example/inventory", **facts).variables("vault-infn")
        return notifications.warnings(variables["groups"], variables["hostvars"])

    secret = EncryptedString(ciphertext="$ANSIBLE_VAULT;1.1;AES256\n00")
    assert "No notifications are configured" in warnings()[0]
    assert warnings(monitoring_heartbeat_urls=dict.fromkeys(NODES, secret)) == []
