"""The state of the service and its problems, from what nodes and checkers report. Needs no token.

`Status` becomes the JSON of `-e output=json`, which docs/status-json.md describes. screen.py formats it.
"""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ...module_utils.common.quorum import failure_tolerance
from ...module_utils.health import catalogue, mutes, parsing
from ...module_utils.health.facts import Facts, ServiceFacts
from ...module_utils.health.model import CRITICAL, WARNING, Finding, Report
from ...module_utils.health.nodes import UNSEALED, NodeStatus
from ...module_utils.node.checker_reports import holds
from ...module_utils.node.root_record import format_time
from . import ports
from .backups import NewestBackup, newest_backup
from .names import known_locations, last_accepted, last_moves, locations, served
lazy from ..keys.bundle import RootToken  # slow to import, and every task loads this file through the filters


@dataclass(frozen=True)
class Status:
    """The state of the service.

    Attributes:
        nodes: the hosts of the inventory's group vault.
        cluster: summary of the cluster's state.
        configuration: summary of auth methods, policies and mounts, compared with the inventory.
        names: generic name → DNS server → site, address, `no record`, or the reason why it is not known.
        aliases: alias → its generic name.
        holds: site → `by`, `until` (seconds since the epoch; 0: until released) and `why`.
        lock: message about the holder of the lock; empty if it is free; None if it could not be read.
        backup: the newest verified backup; None if there is none.
        todo: problems; empty if there are none.
        notes: facts that are not problems.
        blocked: `subject`, `by`, `since` and `why` of each blocked user; None if that could not be read.
        not_checked: parts of the service that may have problems, because they were not checked.
        served: whether each generic name is at a site that serves it; None if that is not known.
        bookings: the fields of each booked downtime that has not ended.
        dyndns_accepted: generic name → when its DynDNS server last accepted an update, s since the epoch; None: unknown.
        moves: generic name → its last move; see `last_moves`.
        muted: the warnings that are not in `todo` because of a mute.
        names_at: generic name → the different results in `names` of the DNS servers that respond.
        inventory: who applied which commit of the inventory last; None if that was not read.
        outdated_checkout: a warning if this controller's inventory may lack what was applied last; otherwise empty.
    """

    nodes: list[NodeStatus]
    cluster: str
    configuration: str
    names: dict[str, dict[str, str]] = field(default_factory=dict)
    aliases: dict[str, str] = field(default_factory=dict)
    holds: dict[str, dict[str, Any]] = field(default_factory=dict)
    lock: str | None = None
    backup: NewestBackup | None = None
    todo: list[Finding] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    blocked: list[dict[str, str]] | None = None
    not_checked: list[str] = field(default_factory=list)
    served: bool | None = None
    bookings: list[dict[str, Any]] = field(default_factory=list)
    dyndns_accepted: dict[str, float | None] = field(default_factory=dict)
    moves: dict[str, dict[str, Any]] = field(default_factory=dict)
    muted: list[tuple[Finding, mutes.Mute]] = field(default_factory=list)
    names_at: dict[str, list[str]] = field(default_factory=dict)
    inventory: str | None = None
    outdated_checkout: str = ""

    @property
    def verdict(self) -> str:
        """The highest severity of its problems, or `ok`."""
        return (
            CRITICAL if any(finding.check.severity == CRITICAL for finding in self.todo) else WARNING if self.todo else "ok"
        )

    def as_json(self) -> dict[str, Any]:
        """Return the status as data that can be serialised to JSON."""
        muted = [{**finding.as_json(), "until": mute.until, "reason": mute.reason} for finding, mute in self.muted]
        public = {key: value for key, value in asdict(self).items() if key != "names_at"}
        return public | {"verdict": self.verdict, "todo": [finding.as_json() for finding in self.todo], "muted": muted}


def status_of(
    hosts: Sequence[Mapping[str, Any]],
    root_token: RootToken | None,
    more: Sequence[Finding] = (),
    service: ServiceFacts | None = None,
) -> Status:
    """Return the status of the service.

    Args:
        hosts: see `parsing.parse`.
        root_token: the first root token; None if no unseal bundle was found.
        more: problems that the caller has found.
        service: what else is known about the service.
    """
    facts = parsing.parse(hosts, service or ServiceFacts())
    nodes, report, results = facts.nodes, facts.checker, catalogue.evaluate(facts)
    unreachable = ports.report(facts)
    return Status(
        nodes=nodes,
        cluster=_cluster_summary(facts),
        configuration=_configuration_summary(facts),
        names=locations(report),
        names_at=known_locations(report),
        dyndns_accepted=last_accepted(facts.checkers),
        served=served(report, [node.site for node in facts.down if not node.serves]),
        aliases=dict(facts.aliases),
        holds=holds(report),
        bookings=[dict(booking) for booking in report.get("bookings", ())] if report else [],
        lock=facts.lock,
        inventory=facts.inventory,
        outdated_checkout=facts.outdated_checkout,
        backup=newest_backup(facts.backups),
        moves=last_moves(facts.checkers),
        todo=[*results.findings, *more],
        notes=[
            *_excluded_nodes_note(nodes),
            *unreachable.notes,
            *results.notes,
            *_clock_note(nodes, facts),
            *_notes(root_token, facts),
        ],
        blocked=None if facts.drift is None else list(map(dict, facts.blocked)),
        not_checked=_not_checked(nodes, facts) + unreachable.not_checked + results.not_checked,
    )


def with_reports(
    status: Status, reports: Sequence[Report], muted: Sequence[mutes.Mute] = (), ended: Sequence[mutes.Mute] = ()
) -> Status:
    """Add the reports of the optional components to the status. Each problem is listed once, critical ones first.

    `muted` has the mutes that are in effect, and `ended` those that have expired recently.
    """
    findings = status.todo + [finding for report in reports for finding in report.findings]
    explained = {finding.alert for finding in findings}
    symptoms = [symptom for report in reports for symptom in report.symptoms if symptom.alert not in explained]
    covered = [(finding, mutes.covering(finding, muted)) for finding in findings + symptoms]
    return replace(
        status,
        todo=catalogue.causes([_with_end_of_mute(finding, [*muted, *ended]) for finding, mute in covered if not mute]),
        muted=[(finding, mute) for finding, mute in covered if mute],
        notes=status.notes + [note for report in reports for note in report.notes],
        not_checked=status.not_checked + [part for report in reports for part in report.not_checked],
    )


def _with_end_of_mute(finding: Finding, recent: Sequence[mutes.Mute]) -> Finding:
    mute = mutes.covering(finding, recent)
    return replace(finding, what=f"{finding.what} Its mute ended at {format_time(mute.until)}.") if mute else finding


def _not_checked(nodes: Sequence[NodeStatus], facts: ServiceFacts) -> list[str]:
    skipped = [node.node for node in nodes if node.state == "not asked"]
    if facts.drift is None:
        return [*skipped, "the configuration"]
    return [*skipped, "a part of the configuration"] if facts.not_compared else skipped


def _cluster_summary(facts: Facts) -> str:
    """Summarise the cluster's state. Also use the nodes' own states, because autopilot is slow to notice a lost member."""
    active = next((member for member in facts.members.values() if member.active and member.autopilot), None)
    if active is None or active.autopilot is None:
        by_api = [node.node for node in facts.nodes if node.serves and "active" in (node.state, node.api_role)]
        return (
            f"{by_api[0]} is the active node. The list of members could not be read."
            if by_api
            else "No node that was reached is active."
        )
    autopilot, size = active.autopilot, len(active.autopilot.nodes)
    down = {node.node for node in facts.down if not node.serves}
    working = sum(healthy and name not in down for name, healthy in autopilot.nodes.items())
    if working == size and autopilot.healthy:
        health, tolerance = f"Autopilot reports {size} members, all healthy", autopilot.failure_tolerance
    else:
        health = f"{working} of {size} members work" if working < size else f"Not all of {size} members are healthy"
        tolerance = min(autopilot.failure_tolerance, failure_tolerance(working, size))
    if unable := [obstacle.node for obstacle in facts.obstacles]:
        health += f". {' and '.join(unable)} cannot take over"
        able = working - sum(autopilot.nodes.get(name, False) for name in unable)
        tolerance = min(tolerance, failure_tolerance(able, size))
    survives = f"survives the loss of {tolerance}" if tolerance > 0 else "cannot lose another member"
    return f"{active.name} is the active node. {health}. The cluster {survives}."


def _configuration_summary(facts: Facts) -> str:
    if facts.drift is not None:
        return f"Configuration: {'differs from' if facts.drift or facts.grants else 'as in'} the inventory."
    if facts.drift_error:
        return f"Configuration: not compared. {facts.drift_error}."
    if not any(member.active for member in facts.members.values()):
        unread = [node for node in facts.nodes if node.node not in facts.states]
        if any(node.api_role == "active" for node in unread) or (unread and facts.has_leader):
            return "Configuration: not compared, because the state of the active node was not read."
        return "Configuration: not compared, no node is active."
    return "Configuration: not compared. Set OIDC_AGENT_ACCOUNT, OIDC_ACCESS_TOKEN or VAULT_TOKEN, and run this again."


def _excluded_nodes_note(nodes: Sequence[NodeStatus]) -> list[str]:
    excluded = [node.node for node in nodes if node.state == "not asked"]
    return [f"Only a part of the service was checked, without {', '.join(excluded)} (--limit)."] if excluded else []


def _clock_note(nodes: Sequence[NodeStatus], facts: ServiceFacts) -> list[str]:
    unknown = [node.node for node in nodes if node.state in UNSEALED and node.clock is None]
    if not unknown:
        return []
    why = facts.clocks_error or "its API does not respond to this controller"
    return [f"The clock of {', '.join(unknown)} could not be read, and may be wrong: {why.rstrip('.')}."]


def _notes(root_token: RootToken | None, facts: ServiceFacts) -> list[str]:
    notes = []
    if root_token is None:
        notes.append("No reachable node has an unseal bundle. See docs/key-ceremony.md.")
    elif root_token.revoked_at is None:
        notes.append(
            f"The first root token is still valid, and {root_token.operator} can decrypt it. If {root_token.operator} runs "
            "egi.secrets.site with an access token, the operators' own logins replace it and it is revoked."
        )
    if facts.lock_error:
        notes.append(f"It is not known who is changing the service, because the lock could not be read: {facts.lock_error}")
    notes += facts.not_compared
    if facts.foreign:
        notes.append(f"The configuration has objects that this project did not create: {', '.join(facts.foreign)}.")
    return notes
