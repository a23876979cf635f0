"""Decides whether a site can be drained, is fully drained, or can be released. drain_server.py reads the facts."""

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...module_utils.common.quorum import is_majority, quorum_of
from ...module_utils.node import takeover
from ...module_utils.node.checker_reports import cname_problem
from ...module_utils.programs.endpoint_failover.model import CNAME_TO
from ...module_utils.raft import BEHIND
from ..cluster.health import AutopilotState

NO_REPORT = (
    "No checker reports to the cluster, so it is unknown which sites are available. See `endpoint-failover status` on the "
    "nodes, and run egi.secrets.deploy.failover."
)


@dataclass(frozen=True)
class Site:
    """A site.

    Attributes:
        node: Raft node id.
        role: its node's role: active, standby, sealed, uninitialised or unreachable.
        held: whether the site is in maintenance.
        report: its checker's report: generic name → site → up, down or doubt. None if there is no recent one.
        reads_bookings: whether that report says that the checker carries out bookings.
    """

    node: str
    role: str
    held: bool
    report: Mapping[str, Mapping[str, str]] | None
    reads_bookings: bool = False


@dataclass(frozen=True)
class Name:
    """A generic name.

    Attributes:
        candidates: sites that it can point to.
        answers: DNS server → the sites (or unknown addresses) that the name points to; None without a response.
        ttl: TTL of its DNS record, in seconds.
        last_move: its lease, with `source`, `phase` and `at`; empty if it was never moved.
        aliases: its CNAMEs.
    """

    candidates: Sequence[str]
    answers: Mapping[str, Collection[str] | None]
    ttl: int
    last_move: Mapping[str, Any]
    aliases: Sequence[str] = ()


@dataclass(frozen=True)
class Service:
    """The state of the service.

    Attributes:
        sites: the sites, by name.
        names: the generic names, by DNS name.
        raft: the members, as the active node reports them.
        now: the cluster's clock, in seconds since the epoch.
        standbys: the unsealed standbys.
    """

    sites: Mapping[str, Site]
    names: Mapping[str, Name]
    raft: AutopilotState
    now: float
    standbys: Sequence[takeover.Standby] = ()

    def node_problem(self, site: str) -> str:
        """Return why the node of a site does not work, in a few words; empty if it does."""
        role, peer = self.sites[site].role, self.raft.peers.get(self.sites[site].node)
        if role not in ("active", "standby"):
            return role
        return "" if peer and peer.healthy else "it has lost contact with the active node"

    def verdicts(self, name: str, site: str) -> dict[str, bool]:
        """Return checker → whether it reports the site as up for this name. Checkers without a report are omitted."""
        return {at: each.report.get(name, {}).get(site) == "up" for at, each in self.sites.items() if each.report}


def drain_problems(service: Service, site: str) -> list[str]:
    """Return why a site cannot be drained, as messages."""
    own = service.sites[site]
    voters = replace(service, raft=service.raft.for_repair(service.standbys, own.node))
    problems = _quorum_problems(voters, site) + _dns_problems(service, site)
    if own.role == "active":
        problems += map(str, takeover.step_down_obstacles(service.standbys))
    if service.names and not any(each.report for each in service.sites.values()):
        return [*problems, NO_REPORT]
    for name, generic_name in service.names.items():
        places = {place for answer in generic_name.answers.values() for place in answer or ()}
        problems += [cname_problem(name, place.removeprefix(CNAME_TO)) for place in places if place.startswith(CNAME_TO)]
        obstacles = {
            other: _obstacle(service, name, other) or _lost_alias(service, name, site, other)
            for other in generic_name.candidates
            if other != site
        }
        if site in generic_name.candidates and all(obstacles.values()):
            reasons = "; ".join(f"{other}: {why}" for other, why in obstacles.items()) or "there is no other candidate"
            problems.append(f"No other site could take {name} ({reasons}). Repair or release another candidate first.")
    return problems


def takeover_warnings(service: Service, site: str) -> list[str]:
    """Return a message for each standby that could not take over while a site is stopped."""
    return [str(each) for each in takeover.obstacles(service.standbys) if each.node != service.sites[site].node]


def booking_problems(service: Service, _site: str) -> list[str]:
    """Return why the checkers would not carry out a booking, as messages."""
    if not any(each.report for each in service.sites.values()):
        return [NO_REPORT]
    unable = ", ".join(at for at, each in service.sites.items() if each.report and not each.reads_bookings)
    advice = "Run egi.secrets.site, which updates the checkers and their policy."
    return [f"The checkers at these sites cannot read bookings: {unable}. {advice}"] if unable else []


def _lost_alias(service: Service, name: str, site: str, other: str) -> str:
    """Return which alias would no longer be served if a name moved from `site` to `other`; empty if none."""
    aliases = service.names[name].aliases
    lost = [alias for alias in aliases if _serves(service, site, alias) and not _serves(service, other, alias)]
    return f"it does not serve the alias {', '.join(lost)}" if lost else ""


def _serves(service: Service, site: str, name: str) -> bool:
    """Return whether a site serves a name, which it does unless a majority of the checkers says otherwise."""
    verdicts = service.verdicts(name, site).values()
    return not is_majority(len(verdicts) - sum(verdicts), len(verdicts))


def _quorum_problems(service: Service, site: str) -> list[str]:
    failed = [other for other in service.sites if other != site and service.node_problem(other)]
    members = len(service.sites)
    remaining, quorum = members - 1 - len(failed), quorum_of(members)
    if remaining < quorum:
        advice = f"Repair {', '.join(failed)}" if failed else "Add a member"
        return [
            f"Without {site} only {remaining} of {members} members would be left, and {quorum} are needed. {advice} first "
            "(egi.secrets.operate.show_status)."
        ]
    if not service.node_problem(site) and service.raft.tolerance < 1:
        return [
            f"The cluster cannot lose a member, so {site} cannot be drained. A member is "
            "unhealthy or not a voter yet: see egi.secrets.operate.show_status."
        ]
    return []


def _obstacle(service: Service, name: str, site: str) -> str:
    """Return why a name cannot move to a site, in a few words; empty if it can."""
    if site not in service.sites:
        return "not in the inventory"
    if service.sites[site].held:
        return "held"
    return service.node_problem(site) or ("" if _serves(service, site, name) else "it fails the checkers' tests")


def _dns_problems(service: Service, site: str) -> list[str]:
    return [
        f"No DNS server responds for {name}. Check that {' and '.join(each.answers)} run, and that your computer can reach "
        "their DNS port."
        for name, each in service.names.items()
        if site in each.candidates and all(answer is None for answer in each.answers.values())
    ]


def leaving_problems(service: Service, site: str) -> list[str]:
    """Return a message for each generic name that may still point to the site."""
    return _dns_problems(service, site) + [
        f"{name} still points to {place}."
        for name, each in service.names.items()
        for place in sorted({place for answer in each.answers.values() for place in answer or ()})
        if place == site or place not in service.sites  # an unknown address may be the site's previous one
    ]


def silent_dns_servers(service: Service, site: str) -> list[str]:
    """Return a message for each unresponsive DNS server that may still have the site's address for a generic name."""
    names = [each for each in service.names.values() if site in each.candidates]
    silent = {server for each in names for server, answer in each.answers.items() if answer is None}
    return [f"DNS server {server} does not respond, and may still have the address of {site}." for server in sorted(silent)]


def ttl_left(service: Service, site: str) -> int:
    """Return for how many seconds cached DNS records may still send users to a drained site."""
    left = 0.0
    for name in service.names.values():
        if name.last_move.get("source") == site:
            # If the move is unfinished or has failed, it is unknown when DNS changed. Assume that it changed just now.
            since = name.last_move["at"] if name.last_move["phase"] == "done" else service.now
            left = max(left, since + name.ttl + 1 - service.now)
    return math.ceil(left)


def release_problems(service: Service, site: str) -> list[str]:
    """Return why the hold on a site cannot be released yet. Another site's checker must confirm that the site serves."""
    if why := service.node_problem(site):
        playbook = "unseal" if why == "sealed" else "show_status"
        return [f"{site} is not available ({why}). Run egi.secrets.operate.{playbook}."]
    own, newest = service.raft.peers[service.sites[site].node].index, max(each.index for each in service.raft.peers.values())
    if newest - own > BEHIND:
        return [f"{site} has applied Raft entry {own} of {newest} and is catching up. Wait, then run this playbook again."]
    return [
        f"No other site reports that {site} serves {name}. Run `endpoint-failover status --now` on another node."
        for name in service.names
        if not any(up for checker, up in service.verdicts(name, site).items() if checker != site)
    ]


def checker_warnings(service: Service, site: str) -> list[str]:
    """Return a message for each checker that does not report the site as up for all names."""
    doubting = {checker for name in service.names for checker, up in service.verdicts(name, site).items() if not up}
    return [f"{site} fails the tests of the checker at {checker}." for checker in sorted(doubting)]
