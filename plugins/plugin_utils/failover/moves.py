"""Planned moves of the generic names: whether and where a name can be moved.

The decisions are pure functions of the checkers' reports (`endpoint-failover status --json`). They need no login.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ...module_utils.node.checker_reports import FRESH, Report, cname_problem, report_in, serves


def checker_reports(hosts: Iterable[Mapping[str, Any]]) -> list[Report | None]:
    """Return the report of each host's checker; None for a host without one.

    Args:
        hosts: variables of the hosts, with the result of endpoint_failover's read-status.yml.
    """
    return [report_in(host.get("endpoint_failover_status") or {}) for host in hosts]


def can_take(report: Report, site: str, name: str) -> bool:
    """Return whether a name can move to a candidate site: the site serves the name, is not held, and breaks no alias."""
    return serves(report, site, name) and not report["sites"][site]["hold"] and not _lost_aliases(report, site, name)


def _lost_aliases(report: Report, site: str, name: str) -> list[str]:
    """Return the aliases of a name that work at its current site, but would stop working after a move to `site`."""
    aliases = [alias for alias, each in report.get("aliases", {}).items() if each["alias_of"] == name]
    at = report["names"][name]["at"] if aliases else ""
    return [
        alias for alias in aliases if at in report["sites"] and serves(report, at, alias) and not serves(report, site, alias)
    ]


def at_site(report: Report, site: str) -> list[str]:
    """Return the names that point to a site on any DNS server, or that may do so because no DNS server responds."""
    return [
        name
        for name, each in report["names"].items()
        if (_has_no_answer(each) and site in each["candidates"])
        or any(site in answer["at"].split(", ") for answer in each["servers"].values())
    ]


def _has_no_answer(name: Mapping[str, Any]) -> bool:
    """Return whether no DNS server answers for a name. The name could then point to any of its candidate sites."""
    return all(answer.get("error") for answer in name["servers"].values())


def move_problems(report: Report | None, site: str, names: Sequence[str]) -> list[str]:
    """Return why names cannot be moved to a site, as messages.

    Args:
        report: a checker's report.
        site: the new site.
        names: the names; empty: all that have the site among their candidates.
    """
    if not report:
        return [
            f"No checker has run a check in the last {FRESH:g} s, so it is unknown which sites are available. See "
            "`endpoint-failover status` on the nodes, and run egi.secrets.deploy.failover."
        ]
    if site not in report["sites"]:
        return [f"-e to is '{site}'. Set it to one of the sites {', '.join(report['sites'])}, such as -e to=infn."]
    unknown = [name for name in names if name not in report["names"]]
    if unknown:
        alias = report.get("aliases", {}).get(unknown[0])
        return [
            f"{unknown[0]} is an alias, which follows its generic name. Set -e name={alias['alias_of']}."
            if alias
            else f"-e name is '{', '.join(unknown)}'. Set it to one of the generic names {', '.join(report['names'])}."
        ]
    movable = [name for name, each in report["names"].items() if site in each["candidates"]]
    refused = [name for name in names if name not in movable]
    if refused or not movable:
        candidates = "; ".join(
            f"{name}: {', '.join(report['names'][name]['candidates'])}" for name in refused or report["names"]
        )
        return [
            f"{site} is not a candidate of {', '.join(refused) or 'any name'} ({candidates}). See endpoint_names in the "
            "inventory."
        ]
    problems = []
    hold = report["sites"][site]["hold"]
    if hold:
        problems.append(
            f"{site} is held by {hold['by'] or 'an unknown operator'} ({hold['why'] or 'no reason given'}). Release it "
            f"first: egi.secrets.operate.restore_site -e site={site}."
        )
    for name in names or movable:
        if not serves(report, site, name):
            why = report["sites"][site]["names"][name]["why"] or "it has not been up for long enough"
            problems.append(f"{site} does not serve {name} ({why}). See egi.secrets.operate.show_status.")
        elif lost := _lost_aliases(report, site, name):
            problems.append(
                f"{site} does not serve {', '.join(lost)}, an alias of {name}. See egi.secrets.operate.show_status."
            )
        if target := report["names"][name].get("cname"):
            problems.append(cname_problem(name, target))
    return problems


def destinations(report: Report | None, site: str, excluded: Collection[str]) -> dict[str, list[str]]:
    """Choose a new site for each generic name that points to `site`. Return new site → names.

    The choice is not left to the checkers, because they might pick a site that is stopped next. Names without a suitable
    destination are omitted.

    Args:
        report: a checker's report; None: there is none.
        site: the site that the names must leave.
        excluded: sites that are stopped soon, this one included.
    """
    if not report:
        return {}
    names_by_site: dict[str, list[str]] = {}
    for name in at_site(report, site):
        targets = [
            other for other in report["names"][name]["candidates"] if other not in excluded and can_take(report, other, name)
        ]
        if targets:
            names_by_site.setdefault(targets[0], []).append(name)
    return names_by_site
