"""The generic names, and the checkers that move them.

The most reliable checker report says where the names are and which sites are held. Problems are collected from all checkers:
a checker that is cut off from the others, or cannot log in, is often the only one that reports it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ...node import pages
from ...node.checker_reports import FRESH, cname_problem, fresh, freshest, holds
from ..facts import Facts, rule
from ..model import (
    CONTROLLER,
    CRITICAL,
    FOUND,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
)
from ..reports.checker import Alarm, CheckerReport, Name
from .cluster import not_members

# Use only failover checkers that are still running. For holds they vote, because one that is cut off has an outdated view of
# the other sites.
_IF_CHECKER_RUNNING = "and on (instance) time() - endpoint_failover_last_check_timestamp_seconds < 90"

# fmt: off
NOT_SERVED = Check("NameNotServed", CRITICAL, SERVICE, pages.FAILOVER, "Users cannot reach a generic name.",
    "Run `endpoint-failover status` on a node. If the name does not move to a healthy site, run "
    "`egi.secrets.operate.move_endpoint`.", delay="2m",
    promql=f'probe_success{{job="secrets-https", generic_name="yes"}} == 0 or on () {FOUND}')
STUCK = Check("FailoverStuck", CRITICAL, SERVICE, pages.FAILOVER,
    "A generic name must move but cannot, or no site accepts a write.",
    "Run `endpoint-failover status` on a node. Repair the DynDNS service, or repair or release a site that can take the "
    "name.",
    delay="3m", alert_name="SecretsFailoverProblem")
PROBLEM = Check("FailoverProblem", WARNING, HOST, pages.FAILOVER,
    "The failover checker reports a problem. `endpoint-failover status` lists it.",
    "Look up the message in the runbook's list of alarms.", delay="3m")
SILENT = Check("CheckerSilent", WARNING, HOST, pages.FAILOVER, f"The failover checker has made no check for {FRESH:g} s.",
    "Read `journalctl -t endpoint-failover` and `journalctl -u cron` on the node. cron must run, and PAM must allow it for "
    "the account `endpoint-failover`. `egi.secrets.deploy.failover` reinstalls the checker.",
    delay="2m", caused_by=("cron.service",))
DNS_SILENT = Check("DnsServerSilent", WARNING, HOST, pages.DNS, "A DNS server does not respond to the failover checker.",
    "Start that DNS server, and check that the nodes can reach its port 53.",
    delay="3m", alert_name="SecretsFailoverProblem", caused_by=("named.service",))
CNAME = Check("NameIsCname", WARNING, SERVICE, pages.DNS, "A generic name is a CNAME, so it cannot be moved.",
    "Replace the CNAME with an A record, or declare the name with `alias_of` in `endpoint_names` and run "
    "`egi.secrets.site`.",
    delay="1m", labels=("name",))
DYNDNS = Check("DynDnsFails", WARNING, SERVICE, pages.FAILOVER,
    "The DynDNS server cannot update a generic name, or its certificate expires soon.",
    "Run `endpoint-failover status` on a node to see the error. Correct the host secret, or repair the DynDNS server or "
    "its certificate.",
    delay="3m", labels=("name",), promql=f"max by (name) (endpoint_failover_dyndns_problem {_IF_CHECKER_RUNNING}) == 1")
OLD_HOLD = Check("HoldTooLong", WARNING, SERVICE, pages.RESTORE_SITE,
    "A site has been held for too long. If its maintenance is over, run egi.secrets.operate.restore_site.",
    "If the maintenance continues, run `egi.secrets.operate.drain_site` again with an end time, such as `-e for=2h`.",
    delay="1m", labels=("site",), promql=f"avg by (site) (endpoint_failover_hold_too_long {_IF_CHECKER_RUNNING}) >= 0.5")
OUTAGE = Check("DowntimeIsOutage", WARNING, SERVICE, pages.BOOKING,
    "A booked downtime of a site will make the service unavailable.",
    "Bring back the other sites before it begins, or ask the site to move its downtime. Otherwise notify the users.",
    delay="1m", labels=("site",), promql="avg by (site) (endpoint_failover_downtime_is_outage) >= 0.5")
UNKNOWN_NAME = Check("NameNotDeployed", WARNING, SERVICE, pages.FAILOVER,
    "A generic name in the inventory is not deployed to a failover checker.",
    "Run `egi.secrets.deploy.failover`.",
    why_not_local=CONTROLLER)
DNS_HOST = Check("DnsHostUnreachable", WARNING, HOST, pages.DNS,
    "The controller cannot read the state of a DNS or DynDNS host.",
    "Start the host, or repair your SSH access to it.",
    why_not_local=CONTROLLER)
# fmt: on

NO_RECORD = "no record"  # as in the checker's model.py
_REINSTALL_ADVICE = (
    "Check `journalctl -t endpoint-failover` and `journalctl -u cron` on the {nodes}. PAM must allow cron for the account "
    "endpoint-failover, and the account must not have expired. If cron works, reinstall {them} with "
    "egi.secrets.deploy.failover."
)
_NAMES = "\0"  # placeholder for the names in a message, so that equal messages can be merged
# Kinds of alarm (the first word of an alarm's key) that mean that a generic name cannot be moved.
_CANNOT_MOVE_ALARMS = ("nowhere", "stuck", "cname")
# Maps a kind of alarm to the health check that reports it. All other kinds are reported as PROBLEM.
_CHECK_BY_ALARM = {"outage": OUTAGE, "dyndns": DYNDNS, "hold": OLD_HOLD, "cname": CNAME}
_CHECK_BY_ALARM |= dict.fromkeys(("nowhere", "stuck", "cluster", "stalled"), STUCK)
_MOVE = "The checkers move it to a site that serves it. If they do not, run egi.secrets.operate.move_endpoint."


@rule(NOT_SERVED, STUCK, PROBLEM, SILENT, DNS_SILENT, CNAME, DYNDNS, OLD_HOLD, OUTAGE, UNKNOWN_NAME)
def findings(facts: Facts) -> list[Finding]:
    """Return the problems with the generic names and the failover checkers."""
    absent = {*not_members(facts), *facts.away, *(node.node for node in facts.down if node.state != "failed")}
    read = [node.site for node in facts.nodes if node.node in facts.states]
    down = [node.site for node in facts.nodes if node.node in absent]
    found = checker_findings(facts.checkers, facts.names, read, down, has_leader=facts.has_leader)
    node_at = {node.site: node.node for node in facts.nodes}  # checker reports name sites, not nodes
    return [
        replace(finding, host=node_at.get(finding.host, ""), seen_by=tuple(node_at.get(at, "") for at in finding.seen_by))
        for finding in found
    ]


def checker_findings(
    reports: Sequence[CheckerReport | None],
    names: Collection[str],
    sites: Collection[str],
    down: Collection[str],
    *,
    has_leader: bool,
) -> list[Finding]:
    """Return the checkers' alarms and failures. Problems that are only a consequence of another one are left out.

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
        # If no host was reached, missing reports are not a separate problem.
        expected = (names or any(reports)) and (sites or not down)
        silent = SILENT.found(problem + _REINSTALL_ADVICE.format(nodes="nodes", them="the checkers"))
        return [replace(silent, seen_by=tuple(sites))] if expected else []
    raised = {alarm["key"] for report in current for alarm in _lasting_alarms(report)}
    # Keys of alarms that are consequences of other problems. Without an active node, no site serves and no checker can read
    # the reports of the others.
    suppressed = {f"observer {site}" for site in ({*sites, *down} if has_leader else best["sites"])}
    probed = [*best["names"], *best.get("aliases", {})]
    # A failure at a held site affects no user, unless a generic name still points to it.
    held = holds(best).keys() - {entry["at"] for entry in best["names"].values()}
    suppressed |= {f"site {site} {name}" for name in probed for site in ({*down, *held} if has_leader else best["sites"])}
    if not has_leader:
        suppressed |= {"cluster", "login"} | {f"{kind} {name}" for kind in ("nowhere", "stuck") for name in best["names"]}
    misplaced: dict[str, list[str]] = {}
    found = []
    for name, location in best["names"].items():
        site_key = f"site {location['at']} {name}"
        if cname := location.get("cname"):
            found.append(CNAME.found(cname_problem(name, cname), name=name))
            suppressed |= {site_key, f"cname {name}", f"dns {name} differ"}
        # Skip the name if another finding or alarm already reports the cause.
        if site_key in suppressed or any(f"{kind} {name}" in raised for kind in _CANNOT_MOVE_ALARMS):
            continue
        if problem := _location_problem(location, best, name):
            misplaced.setdefault(problem, []).append(name)
            suppressed |= {site_key, f"dns {name} differ"}
    found += [NOT_SERVED.found(message.replace(_NAMES, ", ".join(affected))) for message, affected in misplaced.items()]
    if names:
        found += _stale_checker_findings(reports, current, [site for site in sites if site not in held])
        found += map(UNKNOWN_NAME.found, _unknown_names(current, names))
    return found + _alarms(current, suppressed)


def _location_problem(location: Name, report: CheckerReport, name: str) -> str:
    """Return what is wrong with a generic name's DNS record, or "". `_NAMES` stands for the name in the message."""
    at, responses = location["at"], location["servers"].values()
    if at is None:
        if not responses:
            return f"No checker has asked the DNS servers for {_NAMES} yet. Run this again in a few seconds."
        # Report nothing if no DNS server responds, because the failover checkers raise their own alarm for that.
        return (
            ""
            if all(response["error"] for response in responses)
            else f"The DNS servers have different records of {_NAMES}."
        )
    if at == NO_RECORD:
        return f"DNS has no record of {_NAMES}. {_MOVE}"
    if at not in report["sites"]:
        return f"DNS points {_NAMES} to {at}, {'more than one address' if ', ' in at else 'which is not a site'}. {_MOVE}"
    state = report["sites"][at]["names"][name]
    if state["serving"] is None:
        return f"No checker knows yet whether {at} serves {_NAMES}. Run this again in a few seconds."
    return "" if state["serving"] else f"DNS sends users of {_NAMES} to {at}, which does not serve them ({state['why']})."


def _stale_checker_findings(
    reports: Sequence[CheckerReport | None], current: Sequence[CheckerReport], sites: Collection[str]
) -> Iterator[Finding]:
    """Return the problems with checkers that make no checks, although their host was reached."""
    by_site = {entry["observer"]: entry for entry in reports if entry}
    for site in sites:
        if site in {entry["observer"] for entry in current}:
            continue
        report = by_site.get(site)
        if report is None:
            problem = "gives no report"
        elif report.get("age") is None:
            problem = f"has made no check yet{f' ({memory})' if (memory := report.get('memory')) else ''}"
        else:
            problem = f"has made no check for {report['age']:.0f} s"
        yield SILENT.found(f"The checker at {site} {problem}. {_REINSTALL_ADVICE.format(nodes='node', them='it')}", site)


def _unknown_names(current: Sequence[CheckerReport], names: Collection[str]) -> Iterator[str]:
    """Yield messages about generic names that are in the inventory, but are not deployed to the failover checkers."""
    for name in names:
        without = [entry["observer"] for entry in current if name not in entry["names"]]
        if without:
            do = "do" if without[1:] else "does"
            yield (
                f"{_checkers_label(without)} {do} not know {name}, which is in the inventory. "
                "Run egi.secrets.deploy.failover."
            )


def _lasting_alarms(report: CheckerReport) -> list[Alarm]:
    """Return the alarms that have lasted long enough to be reported by the checker itself (`told`)."""
    return [alarm for alarm in report["alarms"] if alarm["told"]]


def _alarms(current: Sequence[CheckerReport], suppressed: Collection[str]) -> list[Finding]:
    """Return the alarms of all checkers, except those whose key is in `suppressed`.

    Equal alarms of several checkers, or about several names, become one.
    """
    merged: dict[tuple[str, Check], tuple[list[str], list[str]]] = {}
    for report in current:
        dns_alarms = _dns_alarms(report)
        for alarm in _lasting_alarms(report):
            key = alarm["key"]
            if key in suppressed:
                continue
            name = next((name for name in report["names"] if key.startswith(("site ", "dns ")) and name in key.split()), "")
            text = str(dns_alarms.get(key, alarm["text"]))
            text = text.replace(name, _NAMES) if name else text
            check = _CHECK_BY_ALARM.get(key.partition(" ")[0], DNS_SILENT if key in dns_alarms else PROBLEM)
            names, observers = merged.setdefault((text, check), ([], []))
            names += [] if name in names else [name]
            observers += [] if report["observer"] in observers else [report["observer"]]
    found = []
    for (text, check), (names, observers) in merged.items():
        who = f"{_checkers_label(observers)} {'report' if observers[1:] else 'reports'}"
        found.append(replace(check.found(f"{who}: {text.replace(_NAMES, ', '.join(names))}"), seen_by=tuple(observers)))
    return found


def _dns_alarms(report: CheckerReport) -> dict[str, str]:
    """Return key of the alarm → text, for each DNS server that did not respond to the checker."""
    return {
        f"dns {name} {server}": f"DNS server {server} does not respond for {name}: {response['error']}."
        for name, location in report["names"].items()
        for server, response in location["servers"].items()
        if response["error"]
    }


def _checkers_label(observers: Sequence[str]) -> str:
    return f"The checker{'s' if observers[1:] else ''} at {', '.join(observers)}"
