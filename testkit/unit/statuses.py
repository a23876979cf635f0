"""The status of a healthy service, with the changes that a test needs."""

import copy
from dataclasses import replace
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import ServiceFacts, Status, status_of
from testkit.unit.node_reports import BACKUPS, NAMES, NODES, REPORT, state

REVOKED = RootToken("alice", "F" * 40, "", revoked_at="2026-11-01T00:00:00Z")
CLOCKS = {"vault-iisas": (0.0, 0.01), "vault-infn": (0.1, 0.01), "vault-ifca": (-0.02, 0.01)}
REPORTS = [REPORT | {"observer": site} for site in ("infn", "iisas", "ifca")]
HEALTHY = ServiceFacts(CLOCKS, checkers=REPORTS, backups=BACKUPS, lock="", names=NAMES)


def hosts() -> list[dict[str, Any]]:
    return [{"node_id": name, "site": name[6:], "state": state(active=name == "vault-iisas")} for name in NODES]


def changed(**change: object) -> Status:
    """Return the status with these changes on the second node."""
    host_reports = hosts()
    host_reports[1]["state"] = copy.deepcopy(host_reports[1]["state"]) | change
    return status_of(host_reports, REVOKED)


def status_with_facts(**change: Any) -> Status:
    """Return the status with these changes in the facts about the service."""
    return status_of(hosts(), REVOKED, (), replace(HEALTHY, **change))
