"""A simulated three-node service for testing the status, the heartbeats and the metrics."""

import copy
import json
import time
from types import SimpleNamespace

from ansible_collections.egi.secrets.plugins.module_utils.health import local
from ansible_collections.egi.secrets.plugins.module_utils.node.peers import Peer
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import main as heartbeat
from testkit.unit import node_reports as healthy
from testkit.unit.node_reports import NODES, NOW

FIRST, SECOND, LAST = NODES  # the first is active
HEALTHY_PEER = Peer(sealed=False, clock=(0.2, 0.5))


def parts(node, *, state=(), checker=(), backups=(), units=(), member=(), updates=(), system=(), hold=None, **printed):
    """Return the report of a node.

    The named arguments override sections of a healthy report. Any other keyword adds a command's output under that name.
    """
    report = copy.deepcopy(healthy.REPORT) | {"observer": node[6:]} | dict(checker)
    for held, until in (hold or {}).items():
        report["sites"][held[6:]]["hold"] = {"by": "alice", "until": until, "why": "new disks"}
    deployed = {"deployed": printed.pop("deployed")} if "deployed" in printed else {}
    printed |= {"checker": report, "backups": None if backups is None else healthy.BACKUPS[LAST] | dict(backups)}
    return {
        "state": healthy.state(active=node == FIRST) | dict(state),
        "units": {"registered": ["a.timer"], "faults": [], "test_alarm": False} | dict(units),
        "member": {"bundle": "", "root": {"record": "", "attempt": None}} | dict(member),
        "system": dict(system),
        **deployed,
        "updates": {"rc": 0, "stdout_lines": list(updates)},
        **{name: {"rc": 0, "stdout": json.dumps(each)} for name, each in printed.items()},
    }


def facts(node, *, peers=(), nodes=NODES, **changes):
    others = {name: dict(peers).get(name, HEALTHY_PEER) for name in nodes if name != node}
    return local.facts_of(node, {name: name[6:] for name in nodes}, parts(node, **changes), others)


def status(changes, nodes=NODES, peers=(), variables=(), *, mutes=(), unreachable_ports=()):
    """Return the status for node → the arguments of `parts`."""
    # The controller's code is imported here, because the tests of the heartbeat also run with the hosts' Python.
    from ansible_collections.egi.secrets.plugins.filter.hosts import with_report  # noqa: PLC0415
    from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import service_status  # noqa: PLC0415
    from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import with_reports  # noqa: PLC0415

    hosts = [
        with_report(
            {
                "inventory_hostname": node,
                "vault_node_id": node,
                "site_name": node[6:],
                **dict(variables),
                "endpoint_failover_names": [{"name": healthy.NAMES[0]}],
                "endpoint_failover_dyndns_url": "https://dyndns.example",
                "vault_server_report": {
                    "parts": parts(node, **changes.get(node, {})),
                    "api": {
                        "clock": dict(peers).get(node, HEALTHY_PEER).clock,
                        "unreachable_ports": dict(unreachable_ports).get(node, []),
                    },
                },
            }
        )
        for node in nodes
    ]
    return with_reports(service_status(hosts, backups=hosts), [], mutes)


class Heartbeats:
    """The heartbeat programs of all nodes, with a simulated clock. A dict replaces the records in the cluster."""

    def __init__(self, receiver, home, monkeypatch):
        self.receiver, self.home, self.now, self.mutes = receiver, home, NOW, []
        self.changes, self.everywhere, self.dead, self.records, self.refused = {}, {}, set(), {}, set()
        monkeypatch.setattr(heartbeat, "time", SimpleNamespace(time=lambda: self.now))
        monkeypatch.setattr(heartbeat.sharing, "exchange", self._exchange)

    def _exchange(self, node, record, others):
        if node in self.refused:
            raise OSError("HTTP 403")
        self.records[node] = record
        return {name: self.records[name] for name in others if name in self.records}

    def beat(self, node):
        urls = self.receiver.urls
        settings = {"node": node, "members": [{"node": name, "url": urls[name]} for name in NODES], "interval": 60}
        settings |= {"service_url": urls.get("service", ""), "warning_url": urls.get("warning", ""), "proxy": ""}
        settings |= {"mutes": self.mutes, "node_ids": {name: name for name in NODES}}
        changes = {"peers": dict.fromkeys(self.dead, Peer())} | self.everywhere | self.changes.get(node, {})
        return heartbeat.beat(facts(node, **changes), settings, self.home / node)

    def silent(self, minutes=5):
        """Let time pass, and return the URLs that were not called in the last minute."""
        for _ in range(minutes):
            self.now, began = self.now + 60, time.monotonic()
            for node in NODES:
                if node not in self.dead:
                    self.beat(node)
        return set(self.receiver.urls) - self.receiver.called_since(began)


def url_of(kind, nodes):
    return kind if kind in nodes.receiver.urls else {"service": FIRST, "warning": LAST}[kind]
