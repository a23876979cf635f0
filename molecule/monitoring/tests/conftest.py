"""A new service whose alerts take seconds instead of minutes."""

import json
import re
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from testkit.lab import central_log
from testkit.lab.alerts import Alerts
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run
from testkit.paths import ROOT
from testkit.stand_ins.heartbeats import Receiver, receiving
from testkit.waiting import wait_for

COPIES = "/var/backups/secrets/copies"
# These alerts are side effects of other alerts. They need a longer delay, so that the cause fires first and inhibits them.
CONSEQUENCES = ("SecretsNoRedundancy", "SecretsFailoverProblem", "SecretsMembersWrong", "SecretsNameNotServed")
TIMES = {"[10m]": "[45s]", "[1h]": "[45s]", "[5m]": "[20s]", "[2m]": "[20s]", "[1m]": "[12s]", "} > 90": "} > 30"}
TIMES |= {'held{job="secrets"}[20s]': 'held{job="secrets"}[75s]'}  # checkers read each other's reports every 30 s
TIMES |= {"[1d:1m]": "[15m:3s]"}


def shortened(rules: str) -> str:
    """Return the alert rules with short times."""
    rules = yaml.safe_dump(yaml.safe_load(rules), sort_keys=False, width=10_000)  # each expression on one line
    for minutes, seconds in TIMES.items():
        assert minutes in rules
        rules = rules.replace(minutes, seconds)
    parts = re.split("(?=- alert: )", rules)
    return "".join(re.sub(r"for: \d+[mhd]", f"for: {seconds_for(each)}s", each) for each in parts)


def seconds_for(rule: str) -> int:
    """Return a rule's shortened delay. SecretsUnitFailed keeps a long one, because a job stays failed until its next run."""
    if "SecretsUnitFailed" in rule:
        return 900
    if 'check="' in rule:  # longer than the interval of a node's health check
        return 75 if any(map(rule.__contains__, CONSEQUENCES)) else 50
    return 30 if any(map(rule.__contains__, CONSEQUENCES)) else 15


@dataclass
class MonitoredLab:
    """The service, with the options of all its playbooks."""

    lab: Lab
    alerts: Alerts
    rules: Path
    receiver: Receiver

    def options(self, **more: object) -> list[str]:
        variables = {
            "monitoring_interval": 3,
            "monitoring_server_interval": 3,
            "monitoring_server_rules_file": str(self.rules),
            "monitoring_server_heartbeat_url": self.receiver.urls["heartbeat"],
            "monitoring_server_webhook": self.receiver.urls["webhook"],
            "monitoring_audit_host": "monitor.lab.test",
            "backup_copy_to": f"disk:{COPIES}",
            "backup_rclone_config": "[disk]\ntype = local\n",
            "vault_cluster_gnupg_homes": self.lab.keyrings(),
        }
        return ["-e", json.dumps(variables | more)]

    def play(self, playbook: str, *arguments: str, **more: object) -> Run:
        return self.lab.play(playbook, *arguments, *self.options(**more), jwt=Checkin(self.lab).token("alice"))

    def expect(self, *alerts: str) -> None:
        self.alerts.expect(*alerts, within=360, lasting=6)

    def use_rules(self, text: str) -> None:
        self.lab.ssh("monitor", "cat > /etc/prometheus/secrets-alerts.yml && systemctl reload prometheus", stdin=text)


@pytest.fixture(scope="session")
def receiver(lab: Lab) -> Iterator[Receiver]:
    with receiving(f"{lab.subnet}.1", ["heartbeat", "webhook"]) as running:
        yield running


@pytest.fixture(scope="session")
def service(lab: Lab, receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> MonitoredLab:
    """The deployed service. Monitoring starts before the first root token is used, as when operators deploy in turns."""
    deployed = MonitoredLab(lab, Alerts(lab), tmp_path_factory.mktemp("rules") / "secrets.yml", receiver)
    deployed.rules.write_text(shortened((ROOT / "files/alerts/secrets.yml").read_text()))
    central_log.receive_on(lab, "monitor")
    deployed.play("deploy/monitoring.yml")
    wait_for(
        lambda: len(deployed.alerts.query("secrets_logins_failed_total")) == len(lab.nodes), 120, "metrics of all nodes"
    )
    for part in ("config", "backup", "failover"):
        deployed.play(f"deploy/{part}.yml")
    return deployed


@pytest.fixture
def quiet(service: MonitoredLab) -> MonitoredLab:
    """The service, after all alerts have resolved. This also verifies that the previous test left no alert firing."""
    service.expect()
    return service


@pytest.fixture
def undo() -> Iterator[ExitStack]:
    """Repairs what a test has broken, also if it fails."""
    with ExitStack() as stack:
        yield stack
