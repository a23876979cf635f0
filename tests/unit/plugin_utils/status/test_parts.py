"""How the reports of optional components get into the status."""

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.cluster import SEALED
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.module_utils.node import report
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import part_reports
from testkit.unit.status_parts import status_with

BOTH = {"auto_unseal_enabled": "true", "team_secrets_teams": [{"name": "infra"}]}


def alert(name, severity="warning"):
    return {"labels": {"alertname": name, "severity": severity}, "annotations": {"summary": "Some."}}


@pytest.mark.parametrize(
    ("group", "variables", "asked"),
    [
        ("vault", {}, []),
        ("vault", {"auto_unseal_enabled": "false", "team_secrets_teams": []}, []),
        ("vault", BOTH, ["auto_unseal", "teams"]),
        ("backup", BOTH, []),
        ("monitoring", BOTH, ["monitoring"]),
        ("user_dns", BOTH, ["user_dns"]),
    ],
)
def test_a_component_is_queried_only_on_hosts_that_declare_it(group, variables, asked):
    assert [
        each
        for each in part_reports.commands({"group_names": [group], **variables}.get)
        if each not in ("users_path", "takeover")
    ] == asked


@pytest.mark.parametrize("printed", ["", "{", "[]"])
@pytest.mark.parametrize(
    ("part", "group", "expected"),
    [
        ("auto_unseal", "vault", "SecretsAutoUnsealStopped"),
        ("teams", "vault", "SecretsTeamWatchStopped"),
        ("user_dns", "user_dns", "SecretsUserDnsSilent"),
        ("monitoring", "monitoring", ""),
    ],
)
def test_a_missing_or_damaged_report_is_one_problem(part, group, expected, printed):
    assert [finding.alert for finding in status_with(part, group, {"a": printed}, now=10_000).todo] == [expected]


@pytest.mark.parametrize("group", ["monitoring", "user_dns"])
def test_a_host_that_is_down_is_a_problem(group):
    assert "could not be read: No route." in status_with(group, group, {"a": None}).todo[0].what


@pytest.mark.parametrize("group", ["monitoring", "user_dns"])
def test_a_host_excluded_by_limit_is_listed_as_not_checked(group):
    variables = {"groups": {group: ["a"]}, "hostvars": {"a": {"inventory_hostname": "a", "group_names": [group]}}}
    assert [each for each in part_reports.reports(variables, None) if each != Report()] == [Report(not_checked=["a"])]


def test_an_alert_is_omitted_if_its_problem_is_already_listed():
    sent = {"a": {"alerts": [alert("SecretsNodeSealed"), alert("SecretsOldLoginsOpen")]}}
    sealed, old = SEALED.found("Sealed."), {"todo": ["Open."]}
    status = status_with("monitoring", "monitoring", sent, found=[sealed], migration_old_access=old)
    assert [finding.what for finding in status.todo] == ["Sealed.", "Open."]
    assert "still fires" in status_with("monitoring", "monitoring", sent).todo[0].what


class Alertmanager(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps([alert("SecretsLoginsFail"), alert("SecretsSiteHeld", "none")]).encode())


def test_firing_alerts_and_an_unavailable_alertmanager_are_reported(tmp_path):
    command = part_reports.commands({"group_names": ["monitoring"]}.get)["monitoring"]

    def problem():
        result = report.read([], {}, {}, {"it": command.replace("/etc/default", str(tmp_path))})["it"]
        (finding,) = status_with("monitoring", "monitoring", {"a": result["stdout"]}).todo
        return finding.what

    assert "Alertmanager is not installed. Alerts may not be delivered" in problem()
    with HTTPServer(("127.0.0.1", 0), Alertmanager) as server:
        (tmp_path / "prometheus-alertmanager").write_text(f'ARGS="--web.listen-address=127.0.0.1:{server.server_port}"')
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert problem() == "Alert SecretsLoginsFail: Some."
    assert "Alertmanager does not respond (" in problem()
