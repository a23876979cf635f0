"""The part of the status about the generic names and the checkers that move them.

The best report of one checker says where the names are and which sites are held. Problems are collected from all checkers:
a checker that is cut off from the others, or cannot log in, is often the only one that reports it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..node.checker_reports import FRESH, Report, cname_problem, fresh, freshest, holds, serves
from ..node.pages import BOOKING, DNS, FAILOVER, RESTORE_SITE
from ..programs.common.report import NO_ALERT, Todo

_SILENT = "SecretsCheckerSilent"
_NO_RECORD = "no record"  # NO_RECORD in the checker's model.py
_REINSTALL = "Check `journalctl -t endpoint-failover` on the {nodes}, and reinstall {them} with egi.secrets.deploy.failover."
_NAMES = "\0"  # placeholder for the names in a sentence, so that equal sentences can be merged
_NOT_MOVED = ("nowhere", "stuck", "cname")  # first word of the keys of alarms about a name that cannot be moved
# First word of the key of an alarm → its page and its alert, if those are not the general ones.
_KINDS = {
    "outage": (BOOKING, "SecretsDowntimeIsOutage"),
    "dyndns": (FAILOVER, "SecretsDynDnsFails"),
    "hold": (RESTORE_SITE, "SecretsHoldTooLong"),
}
_MOVE = "The checkers move it to a site that serves it. If they do not, run egi.secrets.operate.move_endpoint."


def locations(report: Report | None) -> dict[str, dict[str, str]]:
    """Return name → DNS server → site, address, `no record`, or the reason why it is not known."""
    if report is None:
        return {}
    return {
        name: {server: answer["error"] or answer["at"] or _NO_RECORD for server, answer in each["servers"].items()}
        for name, each in report["names"].items()
    }


def last_accepted(reports: Sequence[Report | None]) -> dict[str, float | None]:
    """Return name → when its DynDNS server last accepted an update, s since the epoch; None if that is not known."""
    found: dict[str, float | None] = {}
    for report in fresh(reports):
        for name, each in report["names"].items():
            found[name] = max(found.get(name) or 0, each.get("last_accepted") or 0) or None
    return found


def served(report: Report | None, down: Collection[str]) -> bool | None:
    """Return whether each name is at a site that serves it, and that is not among these; None without a report."""
    if report is None:
        return None
    places = {name: each["at"] for name, each in report["names"].items()}
    return all(at in report["sites"] and at not in down and serves(report, at, name) for name, at in places.items())


def checkers_todo(
    reports: Sequence[Report | None],
    names: Collection[str],
    sites: Collection[str],
    down: Collection[str],
    *,
    has_leader: bool,
) -> list[Todo]:
    """Return the problems that the checkers report and the problems with the checkers, without consequences of others.

    Args:
        reports: report of each checker; None if it gives none.
        names: generic names in the inventory.
        sites: sites whose hosts were reached.
        down: sites whose nodes are reported elsewhere as not serving.
        has_leader: the cluster has an active node. Without one, no site serves.
    """
    best, current = freshest(reports), fresh(reports)
    if best is None:
        problem = f"No checker made a check within {FRESH:g} s, so the generic names are not moved. "
        expected = (names or any(reports)) and (sites or not down)  # if no host was reached, that is the reason
        return [Todo(problem + _REINSTALL.format(nodes="nodes", them="the checkers"), FAILOVER, _SILENT)] if expected else []
    raised = {str(alarm.get("key")) for report in current for alarm in _lasting_alarms(report)}
    # Keys of alarms that are consequences of other problems. Without an active node, no site serves and no checker can read
    # the reports of the others.
    known = {f"observer {site}" for site in ({*sites, *down} if has_leader else best["sites"])}
    probed = [*best["names"], *best.get("aliases", {})]
    held = holds(best).keys() - {each["at"] for each in best["names"].values()}  # no user is sent there
    known |= {f"site {site} {name}" for name in probed for site in ({*down, *held} if has_leader else best["sites"])}
    if not has_leader:
        known |= {"cluster", "login"} | {f"{kind} {name}" for kind in ("nowhere", "stuck") for name in best["names"]}
    misplaced: dict[str, list[str]] = {}
    for name, location in best["names"].items():
        at = f"site {location['at']} {name}"
        if at in known or any(f"{kind} {name}" in raised for kind in _NOT_MOVED):  # the alarm has the reason
            continue
        cname = location.get("cname")
        if problem := cname_problem(_NAMES, cname) if cname else _location_problem(location, best, name):
            misplaced.setdefault(problem, []).append(name)
            known |= {at, f"dns {name} differ"}
    todo = [
        Todo(each.replace(_NAMES, ", ".join(those)), FAILOVER, "SecretsNameNotServed") for each, those in misplaced.items()
    ]
    if names:
        todo += [
            Todo(each, FAILOVER, _SILENT) for each in _silent(reports, current, [each for each in sites if each not in held])
        ]
        todo += [Todo(each, FAILOVER, NO_ALERT) for each in _unknown_names(current, names)]
    return todo + _alarms(current, known)


def _location_problem(location: Mapping[str, Any], report: Report, name: str) -> str:
    """Return what is wrong with the location of a name, as a sentence about `_NAMES`; empty if nothing is."""
    at, answers = location["at"], location["servers"].values()
    if at is None:
        if not answers:
            return f"No checker has asked the DNS servers for {_NAMES} yet. Run this again in a few seconds."
        # If no DNS server answers, the checkers raise an alarm.
        return "" if all(answer["error"] for answer in answers) else f"The DNS servers have different records of {_NAMES}."
    if at == _NO_RECORD:
        return f"DNS has no record of {_NAMES}. {_MOVE}"
    if at not in report["sites"]:
        return f"DNS has {_NAMES} at {at}, {'more than one address' if ', ' in at else 'which is not a site'}. {_MOVE}"
    state = report["sites"][at]["names"][name]
    if state["serving"] is None:
        return f"No checker knows yet whether {at} serves {_NAMES}. Run this again in a few seconds."
    return "" if state["serving"] else f"DNS sends users of {_NAMES} to {at}, which does not serve them ({state['why']})."


def _silent(reports: Sequence[Report | None], current: Sequence[Report], sites: Collection[str]) -> Iterator[str]:
    """Return the problems with checkers that make no checks, although their host was reached."""
    by_site = {each["observer"]: each for each in reports if each}
    for site in sites:
        if site in {each["observer"] for each in current}:
            continue
        report = by_site.get(site)
        if report is None:
            problem = "gives no report"
        elif report.get("age") is None:
            problem = f"has made no check yet{f' ({memory})' if (memory := report.get('memory')) else ''}"
        else:
            problem = f"has made no check for {report['age']:.0f} s"
        yield f"The checker at {site} {problem}. {_REINSTALL.format(nodes='node', them='it')}"


def _unknown_names(current: Sequence[Report], names: Collection[str]) -> Iterator[str]:
    """Return the names of the inventory that checkers do not know."""
    for name in names:
        without = [each["observer"] for each in current if name not in each["names"]]
        if without:
            do = "do" if without[1:] else "does"
            yield (f"{_checkers(without)} {do} not know {name}, which is in the inventory. Run egi.secrets.deploy.failover.")


def _lasting_alarms(report: Report) -> list[Mapping[str, Any]]:
    """Return the alarms that have lasted long enough to be reported by the checker itself (`told`)."""
    # Checkers of older releases have no `told` and no `key`.
    return [alarm for alarm in report["alarms"] if alarm.get("told", True)]


def _alarms(current: Sequence[Report], known: Collection[str]) -> list[Todo]:
    """Return the alarms of all checkers, except those with these keys.

    Equal alarms of several checkers, or about several names, become one.
    """
    merged: dict[tuple[str, str, str], tuple[list[str], list[str]]] = {}
    for report in current:
        dns_alarms = _dns_alarms(report)
        for alarm in _lasting_alarms(report):
            key = str(alarm.get("key"))
            if key in known:
                continue
            name = next((name for name in report["names"] if key.startswith(("site ", "dns ")) and name in key.split()), "")
            text = str(dns_alarms.get(key, alarm["text"]))
            text = text.replace(name, _NAMES) if name else text
            page, alert = _KINDS.get(
                key.partition(" ")[0], (DNS if key in dns_alarms else FAILOVER, "SecretsFailoverProblem")
            )
            names, observers = merged.setdefault((text, page, alert), ([], []))
            names += [] if name in names else [name]
            observers += [] if report["observer"] in observers else [report["observer"]]
    return [
        Todo(f"{_checkers(observers)} {'report' if observers[1:] else 'reports'}: "
             f"{text.replace(_NAMES, ', '.join(names))}", runbook, alert)
        for (text, runbook, alert), (names, observers) in merged.items()
    ]  # fmt: skip


def _dns_alarms(report: Report) -> dict[str, str]:
    """Return key of the alarm → text, for each DNS server that did not answer the checker."""
    return {
        f"dns {name} {server}": f"DNS server {server} does not answer for {name}: {answer['error']}."
        for name, each in report["names"].items()
        for server, answer in each["servers"].items()
        if answer["error"]
    }


def _checkers(observers: Sequence[str]) -> str:
    return f"The checker{'s' if observers[1:] else ''} at {', '.join(observers)}"
