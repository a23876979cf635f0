"""The state of the service and its problems, from what nodes and checkers report. Needs no token.

`Status` becomes the JSON of `-e output=json`, which docs/runbooks/show-status.md describes. screen.py formats it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ..node import damage, recoveries
from ..node.checker_reports import freshest, holds
from ..node.members import Member, cluster_problems, members_without_data, removed_members, standby_problems, voter_problems
from ..node.pages import BLOCK, DAMAGED_NODE, DRIFT, INDEX, RECOVER, REPLACE, STAND_UP, UNSEAL
from ..node.problems import node_todo
from ..node.tls_problems import days_left, served_by, soonest, unused_authorities
from ..node.updates import HostUpdates, overdue_todo
from ..programs.common.report import NO_ALERT, Report, Todo
from ..programs.endpoint_failover.model import ROLLING_RESTART
from ..raft import BEHIND
from .backups import NewestBackup, backups_todo, newest_backup
from .clocks import clock_todo
from .limits import limits_todo
from .names import checkers_todo, last_accepted, locations, served

if TYPE_CHECKING:
    from ..keys.bundle import RootToken  # slow to load, and the filters of each task import this file

# Limits: a value beyond one of them is a problem.
MIN_MEMBERS = 3  # fewer cannot lose one

DRIFT_SHOWN = 5  # changes of the configuration that are listed

UNSEALED = ("active", "standby")
MEMBERS, BY_HAND = "SecretsMembersWrong", "SecretsChangedByHand"
# State of a node that does not serve, or is not known to → its runbook and its alert.
DOWN = {
    "unreachable": (INDEX, "SecretsHostUnreachable"),
    "failed": (INDEX, NO_ALERT),
    "stopped": (INDEX, "SecretsServerStopped"),
    damage.CRASHED: (DAMAGED_NODE, "SecretsServerStopped"),
    damage.DAMAGED: (DAMAGED_NODE, "SecretsNodeSealed"),
    "no answer": (INDEX, "SecretsServerStopped"),
    "not joined": (UNSEAL, "SecretsNodeSealed"),
    "sealed": (UNSEAL, "SecretsNodeSealed"),
}


@dataclass(frozen=True)
class NodeStatus:
    """The state of a node. None means unknown.

    Attributes:
        node: Raft node id.
        site: name of its site.
        state: active, standby, sealed, not joined, stopped, crashed, damaged, no answer, unreachable, failed or not asked.
        why: reason if it is crashed, damaged, unreachable or failed; otherwise empty.
        version: version of the running server.
        up: seconds since the server started.
        voter: it is a voter of Raft.
        behind: number of Raft entries that it is behind the active node.
        clock: seconds that its clock is ahead of the controller's, and the possible error in seconds.
        tls_days: days until the served certificate expires; None if no listener answers.
        disk_free: free space in percent, in the fuller of the filesystems of the data and the audit log.
        audit_age: seconds since the last entry in the audit file.
        restart_pending: reasons for a pending restart.
        api_role: what its API tells the controller: active, standby, sealed or uninitialised; empty without an answer.
        deployed_with: version of this collection that deployed it; empty if that was before 1.1.0.
    """

    node: str
    site: str
    state: str
    why: str = ""
    version: str | None = None
    up: float | None = None
    voter: bool | None = None
    behind: int | None = None
    clock: tuple[float, float] | None = None
    tls_days: float | None = None
    disk_free: float | None = None
    audit_age: float | None = None
    restart_pending: tuple[str, ...] = ()
    api_role: str = ""
    deployed_with: str | None = None

    @property
    def serves(self) -> bool:
        """Whether it is known to be unsealed. If SSH fails, only its API tells that."""
        return self.state in UNSEALED or (self.state in ("unreachable", "failed") and self.api_role in UNSEALED)


@dataclass(frozen=True)
class ServiceFacts:
    """What is known about the service besides the state of each node.

    Attributes:
        clocks: node → seconds that its clock is ahead of the controller's, and the possible error in seconds.
        clocks_error: why no clock could be read; empty if only the missing nodes did not answer.
        checkers: report of each checker; None if it gives none.
        backups: report of `secrets-backup status` for each host that was reached; None if it gives none.
        lock: sentence on the holder of the lock; empty if it is free; None if it could not be read.
        lock_error: why it could not be read although there is a login.
        names: generic names in the inventory that checkers move.
        aliases: alias → its generic name, by the inventory.
        drift: changes that would make the configuration match the inventory; None if it was not compared.
        drift_error: why it was not compared although there is a login.
        not_compared: a message for each part that the comparison left out.
        foreign: objects of the configuration that this project did not create.
        updates: host → what Debian wants to update there; None if apt-get fails.
        grants: a message for each right that was given outside the inventory.
        blocked: `subject`, `by`, `since` and `why` of each blocked person.
        open_blocks: a message for each block that is not complete.
    """

    clocks: Mapping[str, tuple[float, float]] = field(default_factory=dict)
    clocks_error: str = ""
    checkers: Sequence[Mapping[str, Any] | None] = ()
    backups: Mapping[str, Mapping[str, Any] | None] = field(default_factory=dict)
    lock: str | None = None
    lock_error: str = ""
    names: Sequence[str] = ()
    aliases: Mapping[str, str] = field(default_factory=dict)
    drift: Sequence[str] | None = None
    drift_error: str = ""
    not_compared: Sequence[str] = ()
    foreign: Sequence[str] = ()
    updates: Mapping[str, HostUpdates | None] = field(default_factory=dict)
    grants: Sequence[str] = ()
    blocked: Sequence[Mapping[str, str]] = ()
    open_blocks: Sequence[str] = ()


@dataclass(frozen=True)
class Status:
    """The state of the service.

    Attributes:
        nodes: the hosts of the inventory's group vault.
        cluster: sentence on the cluster.
        configuration: sentence on logins, policies and mounts, compared with the inventory.
        names: generic name → DNS server → site, address, `no record`, or the reason why it is not known.
        aliases: alias → its generic name.
        holds: site → `by`, `until` (seconds since the epoch; 0: until released) and `why`.
        lock: sentence on the holder of the lock; empty if it is free; None if it could not be read.
        backup: the newest verified backup; None if there is none.
        todo: problems; empty if there are none.
        notes: facts that are not problems.
        blocked: `subject`, `by`, `since` and `why` of each blocked person; None if that could not be read.
        not_checked: parts of the service that may have problems, because they were not checked.
        served: whether each generic name is at a site that serves it; None if no checker reports.
        bookings: the fields of each booked downtime that has not ended.
        dyndns_accepted: generic name → when its DynDNS server last accepted an update, s since the epoch; None: unknown.
    """

    nodes: list[NodeStatus]
    cluster: str
    configuration: str
    names: dict[str, dict[str, str]] = field(default_factory=dict)
    aliases: dict[str, str] = field(default_factory=dict)
    holds: dict[str, dict[str, Any]] = field(default_factory=dict)
    lock: str | None = None
    backup: NewestBackup | None = None
    todo: list[Todo] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    blocked: list[dict[str, str]] | None = None
    not_checked: list[str] = field(default_factory=list)
    served: bool | None = None
    bookings: list[dict[str, Any]] = field(default_factory=list)
    dyndns_accepted: dict[str, float | None] = field(default_factory=dict)


def status_of(
    hosts: Sequence[Mapping[str, Any]],
    root_token: RootToken | None,
    bundle_todo: Sequence[Todo] = (),
    service: ServiceFacts | None = None,
) -> Status:
    """Return the status of the service.

    Args:
        hosts: for each host `node_id`, `site` and `state` (result of the module node_state, or None). If `state` is None,
            `missing` says how (unreachable, failed, not asked) and `why` says why. Otherwise `why` is the error of the
            module member_state, and `address_error` says why the members' addresses are not known; both may be missing.
            So may `api_role`.
        root_token: the first root token; None if no unseal bundle was found.
        bundle_todo: problems with the nodes' copies of the unseal bundle.
        service: what else is known about the service.
    """
    facts = service or ServiceFacts()
    states = {str(host["node_id"]): host["state"] or {} for host in hosts}
    expected = list(states)
    members = {name: Member.from_node_state(name, state) for name, state in states.items()}
    newest = _active_index(states, members)
    nodes = [_node(host, members, expected, newest, facts.clocks) for host in hosts]
    report = freshest(facts.checkers)
    disks = _new_hosts_todo(states, members) | _disks_todo(states, list(members.values()))
    damaged = [node.node for node in nodes if node.state == damage.DAMAGED]  # their files must be moved away first
    not_members = {name: each for name, each in disks.items() if name not in damaged} | _old_todo(states, nodes)
    down = [node for node in nodes if node.state in DOWN and node.node not in not_members]
    planned = _in_maintenance(down, holds(report)) if any(member.active for member in members.values()) else []
    todo = [*dict.fromkeys(not_members.values()), *_down_todo([node for node in down if node not in planned], len(nodes))]
    todo += [
        Todo(
            f"The unseal bundle and the root token records of {host['node_id']} could not be read: {host['why']}.",
            INDEX,
            "SecretsBundlesDiffer",
        )
        for host in hosts
        if host["state"] and host.get("why")
    ]
    todo += _addresses_todo(hosts)
    unsealed = [members[node.node] for node in nodes if node.state in UNSEALED]
    all_unsealed = len(unsealed) == len(nodes)
    # Consequences of a node that is down or far behind are not reported again.
    lagging = [node.node for node in nodes if (node.behind or 0) > BEHIND and node.voter is not False]
    reported = {*not_members, *(node.node for node in down), *lagging}
    problems = cluster_problems(unsealed, expected, all_unsealed=all_unsealed, reported=reported)
    if 2 * len(unsealed) > len(nodes):
        problems += standby_problems(unsealed, all_unsealed=all_unsealed)
    todo += [Todo(each, INDEX, MEMBERS) for each in problems]
    if all_unsealed and len(expected) < MIN_MEMBERS:
        size = "one member" if len(expected) == 1 else f"{len(expected)} members"
        todo.append(Todo(f"A cluster with {size} cannot lose any. Add a site.", REPLACE, "SecretsNoRedundancy"))
    todo += [
        Todo(
            f"It is not known how far {node.node} is behind, because its metrics lack the Raft index. Run this again.",
            INDEX,
            NO_ALERT,
        )
        for node in nodes
        if node.state == "standby" and node.behind is None and newest is not None
    ]
    todo += bundle_todo
    for host, node in zip(hosts, nodes, strict=True):
        if host["state"]:
            todo += node_todo(node.node, host["state"], has_checkers=bool(facts.names) or report is not None)
            todo += _lag_todo(node)
    has_leader = any(member.active or member.leader for member in unsealed)
    todo += _comparison_todo(facts.drift_error)
    todo += clock_todo(facts.clocks) + _drift_todo(facts) + backups_todo(facts.backups, has_leader=has_leader)
    todo += limits_todo(facts.backups, has_leader=has_leader)
    todo += overdue_todo([host for host, each in facts.updates.items() if each and each.overdue])
    todo += checkers_todo(
        facts.checkers,
        facts.names,
        [str(host["site"]) for host in hosts if host["state"]],
        [node.site for node in nodes if node.node in not_members or (node in down and node.state != "failed")],
        has_leader=has_leader,
    )
    return Status(
        nodes=nodes,
        cluster=_cluster(list(members.values()), nodes),
        configuration=_configuration(facts, has_leader=any(member.active for member in members.values())),
        names=locations(report),
        dyndns_accepted=last_accepted(facts.checkers),
        served=served(report, [node.site for node in down if not node.serves]),
        aliases=dict(facts.aliases),
        holds=holds(report),
        bookings=list(map(dict, (report or {}).get("bookings", ()))),
        lock=facts.lock,
        backup=newest_backup(facts.backups),
        todo=todo,
        notes=[
            *_limit_note(nodes),
            *map(_maintenance_note, planned),
            *_clock_note(nodes, facts),
            *_notes(root_token, facts),
            *_updates_note(facts.updates),
            *unused_authorities(hosts),
        ],
        blocked=None if facts.drift is None else list(map(dict, facts.blocked)),
        not_checked=_not_checked(nodes, facts),
    )


def with_reports(status: Status, reports: Sequence[Report]) -> Status:
    """Return the status with what the optional parts report."""
    todo = status.todo + [each for report in reports for each in report.todo]
    explained = {each.alert for each in todo}
    return replace(
        status,
        todo=todo + [each for report in reports for each in report.symptoms if each.alert not in explained],
        notes=status.notes + [each for report in reports for each in report.notes],
        not_checked=status.not_checked + [each for report in reports for each in report.not_checked],
    )


def _not_checked(nodes: Sequence[NodeStatus], facts: ServiceFacts) -> list[str]:
    found = [node.node for node in nodes if node.state == "not asked"]
    if facts.drift is None:
        return [*found, "the configuration"]
    return [*found, "a part of the configuration"] if facts.not_compared else found


def _in_maintenance(down: Sequence[NodeStatus], held: Mapping[str, Mapping[str, Any]]) -> list[NodeStatus]:
    """Return the nodes that may be down, because an operator has drained their site."""
    planned = [node for node in down if node.state not in ("failed", damage.CRASHED, damage.DAMAGED)]
    return [node for node in planned if node.site in held and held[node.site]["by"] != ROLLING_RESTART]


def _maintenance_note(node: NodeStatus) -> str:
    return (
        f"{node.node} is under maintenance ({node.state}). Afterwards, start it and run egi.secrets.operate.unseal, then "
        f"egi.secrets.operate.restore_site -e site={node.site}."
    )


def _old_todo(states: Mapping[str, Mapping[str, Any]], nodes: Sequence[NodeStatus]) -> dict[str, Todo]:
    """Return node → problem, where a recovery of the quorum has left it behind."""
    roles = {node.node: node.api_role or node.state for node in nodes}
    todo = [Todo(each, RECOVER, MEMBERS) for each in recoveries.problems(states, roles)]
    return dict.fromkeys(recoveries.left_behind(states, roles), todo[0]) if todo else {}


def _disks_todo(states: Mapping[str, Mapping[str, Any]], members: Sequence[Member]) -> dict[str, Todo]:
    """Return node → problem, where its disk and Raft's members contradict each other. Unsealing would not help there."""
    empty = [name for name, state in states.items() if state.get("has_raft_data") is False]
    full = [name for name, state in states.items() if state.get("has_raft_data") is True]
    run = "egi.secrets.operate.replace_site -e remove={}"
    sentences = {
        name: f"{name} is a member of Raft, but has no Raft data. Check that the filesystem with its data is mounted. If "
        f"the data is lost, remove it and add it as a new member: run {run.format(name)}."
        for name in members_without_data(members, empty)
    }
    serving = {member.name for member in members if member.answers and not member.sealed}
    sentences |= {
        name: f"{name} is not a member of Raft, but its disk has the data of a removed member. "
        f"{'If this stays for a minute, run' if name in serving else 'Run'} "
        f"{run.format(name)} -e wipe=true, which deletes that data and adds it as a new member."
        for name in removed_members(members, full)
    }
    return {name: Todo(sentence, REPLACE, MEMBERS) for name, sentence in sentences.items()}


def _new_hosts_todo(states: Mapping[str, Mapping[str, Any]], members: Mapping[str, Member]) -> dict[str, Todo]:
    """Return node → problem, where a host has never joined. It cannot be started or unsealed yet."""
    has_leader = any(member.active for member in members.values())
    found = {}
    for name, member in members.items():
        running = states[name].get("running")
        joining = running and (not member.answers or member.initialized)
        if states[name].get("has_raft_data") is not False or joining:
            continue
        if has_leader:
            what = f"{name} has not joined the cluster. Run egi.secrets.operate.replace_site, which adds it."
            found[name] = Todo(what, REPLACE, MEMBERS)
        elif not any(state.get("has_raft_data") for state in states.values()):
            what = f"{name} has no Raft data, and neither has any other node that was reached. Run egi.secrets.site."
            found[name] = Todo(what, STAND_UP, "SecretsNoActiveNode")
        elif not running:
            what = f"{name} has not joined the cluster. When a node is active, run egi.secrets.operate.replace_site."
            found[name] = Todo(what, REPLACE, MEMBERS)
    return found


def _addresses_todo(hosts: Sequence[Mapping[str, Any]]) -> list[Todo]:
    """Return why firewalls could not be compared, once for all hosts with the same reason."""
    reasons = dict.fromkeys(str(host["address_error"]) for host in hosts if host["state"] and host.get("address_error"))
    return [
        Todo(
            f"Firewalls could not be compared with the members' addresses, so no playbook changes them: {why}.",
            STAND_UP,
            NO_ALERT,
        )
        for why in reasons
    ]


def _cluster(members: Sequence[Member], nodes: Sequence[NodeStatus]) -> str:
    """Return the sentence on the cluster. Autopilot notices a lost member late, so the state of the nodes counts too."""
    active = next((member for member in members if member.active and member.autopilot), None)
    if active is None or active.autopilot is None:
        by_api = [node.node for node in nodes if node.serves and "active" in (node.state, node.api_role)]
        return (
            f"{by_api[0]} is the active node. Its members are not known."
            if by_api
            else "No node that was reached is active."
        )
    autopilot, size = active.autopilot, len(active.autopilot.nodes)
    down = {node.node for node in nodes if node.state in DOWN and not node.serves}
    working = sum(healthy and name not in down for name, healthy in autopilot.nodes.items())
    if working == size and autopilot.healthy:
        health, tolerance = f"Autopilot reports {size} members, all healthy", autopilot.failure_tolerance
    else:
        health = f"{working} of {size} members work" if working < size else f"Not all of {size} members are healthy"
        tolerance = min(autopilot.failure_tolerance, working - size // 2 - 1)
    survives = f"survives the loss of {tolerance}" if tolerance > 0 else "cannot lose another member"
    return f"{active.name} is the active node. {health}. The cluster {survives}."


def _configuration(facts: ServiceFacts, *, has_leader: bool) -> str:
    if facts.drift is not None:
        return f"Configuration: {'differs from' if facts.drift or facts.grants else 'as in'} the inventory."
    if facts.drift_error:
        return f"Configuration: not compared. {facts.drift_error}."
    if not has_leader:
        return "Configuration: not compared, no node is active."
    return "Configuration: not compared. Set OIDC_ACCESS_TOKEN or VAULT_TOKEN, and run this again."


def _comparison_todo(error: str) -> list[Todo]:
    return [Todo(f"The configuration could not be compared with the inventory: {error}.", DRIFT, NO_ALERT)] if error else []


def _drift_todo(facts: ServiceFacts) -> list[Todo]:
    todo, drift = [Todo(each, BLOCK, NO_ALERT) for each in facts.open_blocks], facts.drift
    todo += [Todo(each, DRIFT, BY_HAND) for each in facts.grants[:DRIFT_SHOWN]]
    if more := len(facts.grants[DRIFT_SHOWN:]):
        todo.append(
            Todo(f"{more} more rights are not in the inventory. Run egi.secrets.operate.show_drift.", DRIFT, BY_HAND)
        )
    if drift:
        rest = [f"{len(drift) - DRIFT_SHOWN} more"] if drift[DRIFT_SHOWN:] else []
        what = (
            f"The configuration differs from the inventory: {'; '.join([*drift[:DRIFT_SHOWN], *rest])}. "
            "egi.secrets.operate.show_drift shows the difference, and egi.secrets.site corrects it."
        )
        todo.append(Todo(what, DRIFT, BY_HAND))
    return todo


def _active_index(states: Mapping[str, Mapping[str, Any]], members: Mapping[str, Member]) -> int | None:
    """Return the Raft index of the active node; None if there is not exactly one."""
    found = [_applied_index(states[name]) for name, member in members.items() if member.active]
    return found[0] if len(found) == 1 else None


def _applied_index(state: Mapping[str, Any]) -> int | None:
    index = (state.get("server") or {}).get("applied_index")
    return int(index) if index is not None else None


def _node(
    host: Mapping[str, Any],
    members: Mapping[str, Member],
    expected: Sequence[str],
    newest: int | None,
    clocks: Mapping[str, tuple[float, float]],
) -> NodeStatus:
    name, site, state, api_role = str(host["node_id"]), str(host["site"]), host["state"], str(host.get("api_role", ""))
    if not state:
        word, why = str(host.get("missing") or "unreachable"), str(host.get("why") or "")
        return NodeStatus(name, site, word, why, voter=_is_voter(name, members, expected), api_role=api_role)
    process = state["process"]
    served = soonest(served_by(state))
    free = [filesystem["free_percent"] for filesystem in state["filesystems"].values() if filesystem]
    written = [audit["modified"] for audit in state["audit"].values() if audit]
    index, word = _applied_index(state), _state_word(members[name], running=bool(state["running"]))
    broken = state.get("damage") or {}
    return NodeStatus(
        node=name,
        site=site,
        state=broken.get("kind", word),
        why=broken.get("why", ""),
        version=state["versions"]["running"],
        up=state["time"] - process["started"] if process else None,
        voter=_is_voter(name, members, expected),
        # A node that was read after the active one may seem to be ahead of it.
        behind=None if index is None or newest is None or word not in UNSEALED else max(0, newest - index),
        clock=clocks.get(name),
        tls_days=round(days_left(served, state["time"]), 1) if served else None,
        disk_free=min(free, default=None),
        audit_age=round(state["time"] - max(written), 1) if written else None,
        restart_pending=tuple(state["restart_pending"]),
        api_role=api_role,
        deployed_with=state.get("deployed_with"),
    )


def _is_voter(name: str, members: Mapping[str, Member], expected: Sequence[str]) -> bool | None:
    """Return whether a node votes. Without a token this is known only if all members vote, see members.voter_problems."""
    autopilot = next((member.autopilot for member in members.values() if member.active and member.autopilot), None)
    if autopilot is None:
        return None
    if name not in autopilot.nodes:
        return False
    complete = len(autopilot.nodes) == len(expected) and not voter_problems(autopilot, expected)
    return True if complete or autopilot.failure_tolerance == (len(autopilot.nodes) - 1) // 2 else None


def _state_word(member: Member, *, running: bool) -> str:
    if not running:
        return "stopped"
    if not member.answers:
        return "no answer"
    if not member.initialized:
        return "not joined"
    if member.sealed:
        return "sealed"
    return "active" if member.active else "standby"


def _down_todo(down: Sequence[NodeStatus], members: int) -> list[Todo]:
    """Return the problems of nodes that do not serve. Sealed nodes are one problem, because one run unseals them all."""
    sealed = [node.node for node in down if node.state == "sealed"]
    lost = [node.node for node in down if node.state == "unreachable" and not node.api_role]
    todo = []
    if 2 * len(lost) > members > len(lost):
        what = f"{', '.join(lost)} cannot be reached, so the cluster may have no quorum. Start one of them, and unseal it."
        todo.append(
            Todo(
                f"{what} If they are lost for good, run egi.secrets.operate.recover_quorum.", RECOVER, "SecretsNoActiveNode"
            )
        )
    todo += [Todo(_down_sentence(node), *DOWN[node.state]) for node in down if node.state != "sealed"]
    if sealed:
        are, them = ("are", "them") if sealed[1:] else ("is", "it")
        todo.append(
            Todo(f"{', '.join(sealed)} {are} sealed. Unseal {them} with egi.secrets.operate.unseal.", *DOWN["sealed"])
        )
    return todo


def _down_sentence(node: NodeStatus) -> str:
    advice = "Check that its host is running. Then unseal it with egi.secrets.operate.unseal."
    if node.api_role:
        advice = f"Its API answers: it is {node.api_role}. Repair SSH. On a slow line, add -e ansible_ssh_timeout=20."
    return {
        "unreachable": f"{node.node} cannot be reached by SSH{f' ({node.why})' if node.why else ''}. {advice}",
        "failed": f"The state of {node.node} could not be read: {node.why or 'no reason given'}. If this is about sudo, add "
        "--ask-become-pass.",
        "stopped": f"The server on {node.node} is stopped. Start it (systemctl start on that host), then unseal it.",
        damage.CRASHED: f"The server on {node.node} {node.why}.",
        damage.DAMAGED: f"The server on {node.node} {node.why}. Do not unseal it.",
        "no answer": f"The server on {node.node} does not answer on its Unix socket. Check its journal.",
        "not joined": f"{node.node} has not joined the cluster yet. It joins when another node is unsealed.",
    }[node.state]


def _lag_todo(node: NodeStatus) -> list[Todo]:
    if node.behind is None or node.behind <= BEHIND:
        return []
    what = f"{node.node} is {node.behind} Raft entries behind the active node."
    return [Todo(f"{what} If it does not catch up in a minute, check its journal.", INDEX, MEMBERS)]


def _limit_note(nodes: Sequence[NodeStatus]) -> list[str]:
    excluded = [node.node for node in nodes if node.state == "not asked"]
    return [f"Only a part of the service was checked, without {', '.join(excluded)} (--limit)."] if excluded else []


def _updates_note(updates: Mapping[str, HostUpdates | None]) -> list[str]:
    unknown = [host for host, each in updates.items() if each is None]
    security = [host for host, each in updates.items() if each and each.security and not each.overdue]
    reboot = [host for host, each in updates.items() if each and each.reboot and not each.overdue]
    found = [f"Security updates are available on {', '.join(security)}."] if security else []
    found += [f"A reboot is needed on {', '.join(reboot)}."] if reboot else []
    notes = [" ".join([*found, "Run egi.secrets.operate.update_hosts."])] if found else []
    why = "Run `apt-get --simulate dist-upgrade` there to see why."
    return notes + ([f"apt-get fails on {', '.join(unknown)}, so updates are not known. {why}"] if unknown else [])


def _clock_note(nodes: Sequence[NodeStatus], facts: ServiceFacts) -> list[str]:
    unknown = [node.node for node in nodes if node.state in UNSEALED and node.clock is None]
    if not unknown:
        return []
    why = facts.clocks_error or "its API does not answer this controller"
    return [f"The clock of {', '.join(unknown)} could not be read, and may be wrong: {why.rstrip('.')}."]


def _notes(root_token: RootToken | None, facts: ServiceFacts) -> list[str]:
    notes = []
    if root_token is None:
        notes.append("No node that answered has an unseal bundle. See docs/key-ceremony.md.")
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
