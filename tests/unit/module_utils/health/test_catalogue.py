"""Each failed check appears in the status and stops a heartbeat.

tests/integration/test_health_checks.py tests the same for Prometheus.
"""

import re
import subprocess
import sys

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import alerts, catalogue, model
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import program_imports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.paths import ROOT
from testkit.stand_ins.heartbeats import receiving
from testkit.unit import simulated_nodes
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, NOW, SECOND, Heartbeats
from tests.unit.module_utils.health.cases import CASES, on_node

CHECKS = catalogue.checks()
# One node alone cannot raise BackupsStopped: see test_backups_stopped.py.
ON_NODES = [name for name, check in CHECKS.items() if not check.why_not_local and name != "BackupsStopped"]


def test_each_check_has_an_example_or_a_reason_why_nodes_cannot_evaluate_it():
    assert set(CASES) == {name for name, check in CHECKS.items() if check.expression}
    assert all(check.why_not_local for name, check in CHECKS.items() if name not in CASES)
    assert {check.why_not_local for check in CHECKS.values() if not check.alert} <= {model.CONTROLLER, model.NO_METRIC}


def test_each_check_has_a_unique_name_and_a_runbook():
    assert len({each for subject in catalogue.subjects().values() for each in catalogue.checks_of(subject)}) == len(CHECKS)
    assert [each.name for each in CHECKS.values() if not (ROOT / each.runbook.partition("#")[0]).is_file()] == []


def test_each_check_links_to_a_heading_with_its_name_meaning_and_remedy():
    for check in CHECKS.values():
        page, anchor = check.link.split("#")
        sections = re.split(r"\n#+ ", (ROOT / page).read_text())
        (section,) = [text for text in sections if text.lower().startswith(f"{anchor}\n")]
        assert section.startswith(f"{check.name}\n\n{check.summary}\n\n**Remedy:** {check.remedy}")
        assert check.link in str(check.found("It fails."))
        for playbook in re.findall(r"`egi\.secrets\.([\w.]+)", check.remedy):
            assert (ROOT / f"playbooks/{playbook.replace('.', '/')}.yml").is_file()


def test_each_alert_has_the_severity_and_the_link_of_its_check():
    *rules, held = alerts.rules()
    for rule in rules:
        check = CHECKS[rule["labels"]["check"]]
        assert (rule["labels"]["check_severity"], rule["annotations"]["runbook"]) == (check.severity, check.link)
        assert rule["labels"]["severity"] == check.severity
    assert held["labels"]["check_severity"] == "none"


def test_the_generated_alert_rules_and_table_match_the_catalogue():
    assert subprocess.run([sys.executable, ROOT / "docs/make_health.py", "--check"], check=False).returncode == 0


@pytest.mark.parametrize("program", ["heartbeat", "node_check"])
def test_node_programs_include_all_health_check_modules(program):
    assert set(catalogue.subjects()) < {each.stem for each in program_imports.files_of(program) if "checks" in each.parts}


@pytest.mark.parametrize("name", ON_NODES)
def test_a_failed_check_appears_in_the_status(name):
    node, changes = on_node(name)
    around = {key: changes.pop(key) for key in ("nodes", "peers") if key in changes}
    assert CHECKS[name] in [finding.check for finding in simulated_nodes.status({node: changes}, **around).todo]


@pytest.mark.parametrize("name", ON_NODES)
def test_a_failed_check_stops_one_heartbeat_and_sends_its_name_but_no_user_data(name, tmp_path, monkeypatch):
    node, changes = on_node(name)
    url = {"node": node, "service": "service"}.get(CHECKS[name].channel, "warning")
    with receiving("127.0.0.1", [*NODES, "service", "warning"]) as receiver:
        nodes = Heartbeats(receiver, tmp_path, monkeypatch)
        assert nodes.silent(1) == set()
        nodes.changes[node] = changes
        nodes.beat(node)
        nodes.now += 7 * 86_400 * CHECKS[name].routine
        assert nodes.silent(1) == {url}
    assert re.fullmatch(f"{name} (on|seen by) {node}", receiver.reasons[url])


def test_the_status_begins_with_its_verdict_and_the_critical_problems():
    status = simulated_nodes.status({FIRST: CASES["CaExpires"], SECOND: CASES["CaExpires"], LAST: CASES["WritesStopped"]})
    text = screen(status)
    assert text.startswith("CRITICAL: The service has 1 critical problem and 1 warning.")
    assert text.index("WritesStopped]") < text.index("CaExpires]") < text.index("NODE")
    assert "Users are served" not in text
    assert status.as_json()["verdict"] == "critical"
    assert {"what", "runbook", "alert", "check", "severity", "scope", "host", "link"} == set(status.as_json()["todo"][0])


def test_a_stopped_unit_suppresses_the_problem_that_it_causes():
    stopped = {"units": {"faults": [{"unit": "cron.service", "state": "stopped", "reason": ""}]}}
    findings = simulated_nodes.status({SECOND: stopped | CASES["CheckerSilent"], LAST: CASES["CheckerSilent"]}).todo
    assert [(finding.check.name, finding.host) for finding in findings] == [("CheckerSilent", LAST), ("UnitFailed", SECOND)]
    assert "`systemctl start cron.service`" in findings[1].what


def test_the_status_shows_operator_names_and_the_last_dns_move():
    move = {"at": NOW, "source": "ifca", "target": "infn", "why": "ifca does not serve", "phase": "done"}
    names = {"vault.example": simulated_nodes.healthy.REPORT["names"]["vault.example"] | {"last_change": move}}
    status = simulated_nodes.status({LAST: {"checker": {"names": names}}})
    status.holds["ifca"] = {"by": "jwt-12ab@egi.eu", "until": 0, "why": "new disks"}
    text = screen(status, {"12": "bob", "12ab@egi.eu": "alice"})
    assert "ifca is held until it is released by alice (new disks)." in text
    assert "It last moved from ifca to infn at 2027-01-15 08:00:00 UTC: ifca does not serve." in text
