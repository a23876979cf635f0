"""Runs the health checks on a node, for its heartbeat and its metrics."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..node import peers, report, state, units
from ..node.checker_reports import report_in
from ..node.updates import HostUpdates
from . import catalogue, parsing
from .checks.clocks import CLOCK_SECONDS
from .facts import Facts, ServiceFacts
from .model import Finding
from .nodes import NOT_ASKED


def read(settings: Mapping[str, Any], apt_cache: Path | None = None) -> Facts:
    """Collect this node's facts in the same way as the status playbook, and query the APIs of the other nodes.

    Args:
        settings: `node` (Raft node id), `options` (of the module node_state), `member` (options of the module member_state),
            `firewall_file`, and `members`, each with `node`, `site`, `api` and `address`.
        apt_cache: see `report.read`.
    """
    node, members, options = settings["node"], settings["members"], dict(settings["options"])
    # Read the firewall rules and the server version from disk, because they can change after `settings` was deployed.
    options["firewall_definition"] = state.text_of(Path(settings["firewall_file"]))
    options["version"] = Path(options["install_dir"], "current").resolve().name
    installed = ("", *units.registered())
    commands = {name: source.command for name, source in catalogue.sources().items() if source.unit in installed}
    parts = report.read(["vault"], options, settings["member"], commands, apt_cache=apt_cache)
    others = {
        member["node"]: peers.ask(member, options["ca"], CLOCK_SECONDS) for member in members if member["node"] != node
    }
    return facts_of(node, {member["node"]: member["site"] for member in members}, parts, others)


def facts_of(node: str, sites: Mapping[str, str], parts: Mapping[str, Any], others: Mapping[str, peers.Peer]) -> Facts:
    """Return the facts of one node.

    Args:
        node: its Raft node id.
        sites: Raft node id → site, of all members.
        parts: result of `report.read`.
        others: the responses of the other members.
    """
    own = {"state": parts["state"], "why": parts["member"].get("error", "")}
    hosts = [
        {"node_id": name, "site": site} | (own if name == node else {"state": None, "missing": NOT_ASKED})
        for name, site in sites.items()
    ]
    checker = report_in(parts["checker"])
    if checker is None and parts["checker"]["rc"] != report.NOT_INSTALLED:
        checker = {"observer": sites[node], "age": None, "names": {}, "sites": {}, "alarms": []}  # installed but broken
    service = ServiceFacts(
        parts={node: parts},
        checkers=[checker],
        backups={node: report_in(parts["backups"])},
        updates={node: HostUpdates.from_simulation(parts["updates"]["stdout_lines"])},
    )
    facts = parsing.parse(hosts, service)
    held, (own_checker,) = facts.maintenance, facts.checkers
    observers = own_checker.get("observers", {}) if own_checker else {}
    reporting = [site for site, observer in observers.items() if observer["fresh"]]

    def is_down(name: str, peer: peers.Peer) -> bool:
        """Return whether a peer is sealed, or neither its API nor its checker responds.

        If its checker still reports, only its API port may be blocked. The peer cannot detect that, so this node must.
        """
        return bool(peer.sealed) or (peer.sealed is None and sites[name] not in reporting)

    away = [name for name, peer in others.items() if name in held or is_down(name, peer)]
    return replace(
        facts,
        away=away,
        clocks={name: peer.clock for name, peer in others.items() if peer.clock and name not in away} | {node: (0.0, 0.0)},
        names=list(own_checker["names"]) if own_checker else [],
    )


def findings(facts: Facts) -> list[Finding]:
    """Return the findings of the checks that one node can evaluate."""
    return [finding for finding in catalogue.evaluate(facts).findings if not finding.check.why_not_local]
