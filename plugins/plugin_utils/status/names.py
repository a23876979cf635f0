"""Extracts from the failover checkers' reports where each generic name points, and when it last moved."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils.health.checks.names import NO_RECORD
from ...module_utils.health.nodes import NOT_ASKED, NodeStatus
from ...module_utils.health.reports.checker import CheckerReport
from ...module_utils.node.checker_reports import fresh, serves

UNKNOWN = "an unknown address"


def locations(report: CheckerReport | None) -> dict[str, dict[str, str]]:
    """Return name → DNS server → site, address, `no record`, or the reason why it is not known."""
    if report is None:
        return {}
    return {
        name: {server: response["error"] or response["at"] or NO_RECORD for server, response in entry["servers"].items()}
        for name, entry in report["names"].items()
    }


def known_locations(report: CheckerReport | None) -> dict[str, list[str]]:
    """Return name → its different locations, according to the DNS servers that respond."""
    return {
        name: sorted({response["at"] or NO_RECORD for response in entry["servers"].values() if not response["error"]})
        for name, entry in (report["names"] if report else {}).items()
    }


def last_accepted(reports: Sequence[CheckerReport | None]) -> dict[str, float | None]:
    """Return name → when its DynDNS server last accepted an update, s since the epoch; None if that is not known."""
    accepted: dict[str, float | None] = {}
    for report in fresh(reports):
        for name, entry in report["names"].items():
            accepted[name] = max(accepted.get(name) or 0, entry.get("last_accepted") or 0) or None
    return accepted


def served(report: CheckerReport | None, down: Collection[str]) -> bool | None:
    """Return whether every generic name points to a serving site that is not in `down`; None without a report."""
    if report is None:
        return None
    places = {name: entry["at"] for name, entry in report["names"].items()}
    return all(at and at in report["sites"] and at not in down and serves(report, at, name) for name, at in places.items())


def served_without_checkers(places: Mapping[str, Sequence[str]], nodes: Sequence[NodeStatus]) -> bool | None:
    """Return whether a node is active, and every generic name points only to unsealed nodes; None if that is not known.

    Args:
        places: generic name → the sites that it points to. Any other entry is an address that belongs to no site.
        nodes: all members.
    """
    serving = {node.site: node.serves for node in nodes if node.state != NOT_ASKED}
    found = {serving.get(place) for each in places.values() for place in each}
    if not any(node.serves and "active" in (node.state, node.api_role) for node in nodes):
        found.add(None if any(node.state == NOT_ASKED for node in nodes) else False)
    return False if False in found else None if None in found else True


def last_moves(reports: Sequence[CheckerReport | None]) -> dict[str, dict[str, Any]]:
    """Return name → `at`, `source`, `target`, `why` and `phase` of its last move, if it has ever moved."""
    moves = [(name, entry.get("last_change")) for report in fresh(reports) for name, entry in report["names"].items()]
    in_order = sorted(((name, move) for name, move in moves if move), key=lambda item: item[1]["at"])
    return {name: {key: move.get(key) for key in ("at", "source", "target", "why", "phase")} for name, move in in_order}
