"""Each health check raises its alert: the metrics of a node, the generated rules, and promtool."""

import json
import re

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.module_utils.programs.node_check.main import metrics
from testkit.local.monitoring import output_of
from testkit.paths import ROOT
from testkit.unit import simulated_nodes
from testkit.unit.simulated_nodes import FIRST, NODES
from tests.unit.module_utils.health.cases import CASES, on_node

RULES = ROOT / "files/alerts/secrets.yml"
ACTIVE = {'vault_core_active{job="secrets"}': "1x5"}
BUNDLE = {"member": {"bundle": '{"root_token": {"revoked_at": "today"}}'}}


def scraped(node, changes):
    lines = (
        re.fullmatch(r"(\w+)(?:\{(.*)\})? (\S+)", each) for each in metrics(simulated_nodes.facts(node, **BUNDLE | changes))
    )
    return {f'{each[1]}{{job="secrets",instance="{node}",{each[2] or ""}}}': f"{each[3]}x5" for each in lines}


def series_of(name):
    """Return the Prometheus time series for a health check's test case, omitting the series of passing checks."""
    found = {key: each for key, each in scraped(*on_node(name)).items() if each != "0x5" or "health_check" not in key}
    return found | CASES[name].get("series", {})


def expect(tmp_path, cases):
    """Each case has the series, a selector of ALERTS, and the names of the alerts that it must find."""
    tests = [
        {
            "interval": "1m",
            "input_series": [{"series": name, "values": values} for name, values in series.items()],
            "promql_expr_test": [
                {
                    "expr": f"count by (alertname) (ALERTS{{{selector}}})",
                    "eval_time": "2m",
                    "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1} for alert in alerts],
                }
            ],
        }
        for series, selector, alerts in cases
    ]
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "2m", "tests": tests}))
    output_of("promtool", "test", "rules", tmp_path / "test.yml")


@pytest.mark.long
def test_each_check_raises_its_alert(tmp_path):
    checks = [each for each in catalogue.checks().values() if each.expression]
    expect(tmp_path, [(series_of(check.name), f'check="{check.name}"', [check.alert]) for check in checks])


def test_a_problem_of_the_service_is_one_alert_although_all_nodes_report_it(tmp_path):
    series = {key: each for node in NODES for key, each in scraped(node, CASES["OperatorKeyExpires"]).items()}
    expect(tmp_path, [(series, 'operator="alice"', ["SecretsOperatorKeyExpires"])])


def test_backups_stopped_fires_only_if_all_unsealed_nodes_report_it(tmp_path):
    two = {key: values for node in NODES[1:] for key, values in scraped(node, CASES["BackupsStopped"]).items()}
    sealed, selector = {f'vault_core_unsealed{{job="secrets",instance="{FIRST}"}}': "0x5"}, 'check="BackupsStopped"'
    three = two | scraped(FIRST, {}) | dict.fromkeys(sealed, "1x5")
    expect(tmp_path, [(three, selector, []), (three | sealed, selector, ["SecretsBackupsStopped"])])


def test_metrics_of_other_services_do_not_affect_our_alerts(tmp_path):
    foreign = {
        re.sub(r'job="[\w-]+"', f'job="other-{name}"', key): values
        for name in CASES
        for key, values in series_of(name).items()
    }
    foreign |= {'node_filesystem_avail_bytes{job="node"}': "1x5", 'node_filesystem_size_bytes{job="node"}': "100x5"}
    ours = scraped(FIRST, {})
    expect(tmp_path, [(ours | ACTIVE | foreign, "", []), (ours | foreign, "", ["SecretsNoActiveNode"])])
