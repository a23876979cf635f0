"""What the nodes of a healthy service report, and what the health checks find in a report."""

from datetime import UTC, datetime
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue, parsing
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import ServiceFacts
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report

NOW = 1_800_000_000.0
NODES = ("vault-iisas", "vault-infn", "vault-ifca")
SEALED = {"health": {"initialized": True, "sealed": True}, "leader": None, "autopilot": None}
STOPPED = {"running": False, "process": None, "server": None, "ports": {"8200": None, "8201": None}}
REPORT: dict[str, Any] = {
    "observer": "infn",
    "age": 1.5,
    "cluster_time": NOW,
    "sites": {
        site: {"address": "", "hold": None, "names": {"vault.example": {"serving": True, "why": "", "for": 60}}}
        for site in ("iisas", "infn", "ifca")
    },
    "names": {
        "vault.example": {
            "candidates": ["infn", "ifca"],
            "at": "infn",
            "servers": {"192.0.2.1": {"at": "infn", "error": ""}, "192.0.2.2": {"at": "infn", "error": ""}},
        }
    },
    "alarms": [],
}
NAMES = ("vault.example",)
STORED = {"name": "a", "verified": True, "received": NOW - 1500, "sender": "vault-infn", "problem": ""}
NO_BACKUPS = {"now": NOW, "interval": 3600, "installed": 0, "backups": [], "sent": {}, "members": ["vault-infn"]}
NO_BACKUPS |= {"unreadable": [], "low_room": {}, "operator_keys": [], "limits": {}}
BACKUPS = {"vault-ifca": NO_BACKUPS | {"installed": NOW - 1e6, "backups": [STORED]}}


def tls(*days: float | None, ca: float = 3000.0, trust: tuple[str, ...] = ("a",), **errors: str) -> dict[str, Any]:
    """TLS state of a node. For each port from 8200: days until its certificate expires; None if it does not respond."""
    listeners = [
        {"port": port, "certificate": None, "errors": {"": "Connection refused"}}
        if each is None
        else {"port": port, "certificate": expiring_in(each), "errors": errors}
        for port, each in enumerate(days, 8200)
    ]
    return {
        "file": expiring_in(150),
        "listeners": listeners,
        "trust": [{**expiring_in(ca), "sha256": each, "subject": f"CN={each}"} for each in trust],
        "authorities": ["a"],
    }


def expiring_in(days: float) -> dict[str, Any]:
    times = {"not_after": f"in {days} days", "not_after_seconds": NOW + days * 86_400, "lifetime_seconds": 365 * 86_400}
    return {"sha256": f"ends-{days}", **times}


def server(
    *, active: bool = False, leader: str | None = "https://vault-iisas:8200", applied: int | None = 42
) -> dict[str, Any]:
    """The report of an unsealed node."""
    autopilot = {"healthy": True, "failure_tolerance": 1, "nodes": dict.fromkeys(NODES, True)}
    return {
        "health": {"initialized": True, "sealed": False, "cluster_id": "c"},
        "leader": {"is_self": active, "leader_address": leader},
        "autopilot": autopilot if active else None,
        "applied_index": applied,
    }


def state(*, active: bool = False) -> dict[str, Any]:
    return {
        "time": NOW,
        "running": True,
        "starts_at_boot": True,
        "firewall_correct": True,
        "process": {"pid": 7, "started": NOW - 7200},
        "versions": {"running": "2.7.2", "current": "2.7.2", "installed": ["2.7.2"]},
        "restart_pending": [],
        "reload_pending": [],
        "server": server(active=active),
        "ports": {"8200": {"pid": 7, "command": "bao"}, "8201": {"pid": 7, "command": "bao"}},
        "tls": tls(100, 200),
        "filesystems": {"/var/lib/openbao": {"free_percent": 60.0}},
        "audit": {"/var/log/openbao/audit.log": {"modified": NOW - 3, "open": True}},
    }


def evaluated(subject, states, **service):
    """Evaluate the health rules of one subject in the catalogue. Fail if a host's report cannot be parsed."""
    hosts = [{"node_id": name, "site": name, "state": found} for name, found in states.items()]
    facts = parsing.parse(hosts, ServiceFacts(**service))
    assert not facts.unreadable, facts.unreadable
    return Report.of(result for rule in catalogue.rules_of(catalogue.subjects()[subject]) for result in rule.apply(facts))


def backup_findings(reports, *, has_leader, subject="backups"):
    """Return the problems in the output of `secrets-backup status` on each host. Missing fields are filled in."""
    complete = {host: report and NO_BACKUPS | report for host, report in reports.items()}
    return evaluated(subject, {"node": state() | ({} if has_leader else {"server": SEALED})}, backups=complete).findings


def limit_findings(reports, *, has_leader):
    """Return the problems in the field `limits` of the reports."""
    return backup_findings(reports, has_leader=has_leader, subject="limits")


def node_findings(**changes):
    return [(finding.check.name, finding.what) for finding in evaluated("node", {"one": state() | changes}).findings]


def elected(seconds_ago):
    found = server(active=True)
    found["leader"]["active_time"] = datetime.fromtimestamp(NOW - seconds_ago, UTC).strftime("%Y-%m-%dT%H:%M:%S.123456789Z")
    return {"server": found}
