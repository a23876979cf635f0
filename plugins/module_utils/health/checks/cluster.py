"""The servers and their cluster."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from ...common.quorum import is_majority
from ...node import damage, pages, recoveries
from ...node.checker_reports import ROLLING_RESTART
from ...node.members import (
    Member,
    cluster_problems,
    members_without_data,
    removed_members,
    standby_problems,
    waits_to_join,
)
from ...node.takeover import Cause
from ...raft import BEHIND
from ..facts import Facts, rule
from ..model import (
    COMPARISON,
    CONTROLLER,
    CRITICAL,
    HOST,
    NO_METRIC,
    SERVICE,
    SILENCE,
    WARNING,
    Check,
    Finding,
    Note,
)
from ..nodes import UNSEALED, NodeStatus, active_index
from ..reports import takeover
from ..reports.checker import Hold
from ..reports.state import NodeState

SOURCE = takeover.SOURCE
MIN_MEMBERS = 3  # a smaller cluster cannot survive the loss of a member

# fmt: off
NO_ACTIVE = Check("NoActiveNode", CRITICAL, SERVICE, pages.STATUS, "No node is active, so nobody can read or write secrets.",
    "Start and unseal nodes until a majority is running. If a majority is running, check the cluster port between them.",
    delay="1m", why_not_local=SILENCE, promql="absent(vault_core_active == 1)")
NO_QUORUM = Check("NoQuorum", CRITICAL, SERVICE, pages.RECOVER, "A majority of the nodes is unreachable.",
    "Start one of these nodes, and unseal it. Only if they are permanently lost, run "
    "`egi.secrets.operate.recover_quorum`.",
    alert_name="SecretsNoActiveNode", why_not_local=SILENCE)
NOT_INSTALLED = Check("NotInstalled", CRITICAL, SERVICE, pages.RESTORE, "No node has Raft data.",
    "If the service had data, check that the disks are mounted, and restore a backup only if the data is lost. For a new "
    "service, run `egi.secrets.site`.",
    alert_name="SecretsNoActiveNode", why_not_local=SILENCE)
TWO_CLUSTERS = Check("TwoClusters", CRITICAL, SERVICE, pages.RECOVER, "The nodes are not in the same cluster.",
    "Do not unseal any node. Use the runbook to find out which nodes have the old data, and stop their servers.",
    delay="5m", alert_name="SecretsMembersWrong", why_not_local=COMPARISON, promql="count(vault_core_active == 1) > 1")
UNREACHABLE = Check("HostUnreachable", CRITICAL, HOST, pages.SITE_DOWN, "The host, or its node exporter, does not respond.",
    "Start the host or repair its network. If it has rebooted, run `egi.secrets.operate.unseal`.",
    delay="2m", why_not_local=SILENCE, promql='up{job="secrets"} == 0')
# The next two alerts use the server's live metrics instead of the periodic health check, so that a short restart does not
# trigger them.
STOPPED = Check("ServerStopped", CRITICAL, HOST, pages.INDEX, "The server is stopped or does not respond.",
    "Find the cause in `journalctl -u openbao -t bao -t systemd`. Then run `systemctl start openbao`, and "
    "`egi.secrets.operate.unseal`.",
    delay="1m", promql='up{job="secrets"} == 1 unless on (instance) vault_core_unsealed')
SEALED = Check("NodeSealed", CRITICAL, HOST, pages.UNSEAL,
    "The node is sealed. Operators must submit their unseal key shares.",
    "Operators run `egi.secrets.operate.unseal` one after the other, until the threshold of shares is reached.",
    delay="1m", promql="max by (instance, site) (vault_core_unsealed) == 0")
CRASHED = Check("ServerCrashed", CRITICAL, HOST, pages.DAMAGED_NODE, "The server fails to start.",
    "Read `journalctl -u openbao -t bao -t systemd` on the node, and look up the error in the runbook.",
    delay="5m", alert_name="SecretsServerStopped")
DAMAGED = Check("DataDamaged", CRITICAL, HOST, pages.DAMAGED_NODE, "The server cannot use its data.",
    "Do not unseal the node. If the other nodes serve, follow the runbook to move its data away and add it again.",
    delay="5m", alert_name="SecretsNodeSealed")
CUT_OFF = Check("NodeCutOff", CRITICAL, HOST, pages.INDEX, "The node does not follow the active node.",
    "Read `journalctl -u openbao -t bao -t systemd` on the node, and check the cluster port (8201) between it and "
    "the other nodes.",
    delay="5m", alert_name="SecretsMembersWrong")
NO_MEMBER = Check("NodeNotMember", CRITICAL, HOST, pages.REPLACE, "The node has not joined, was removed, or lost its data.",
    "Check that its data disk is mounted. Then run `egi.secrets.operate.replace_site` with the options that the status "
    "gives.",
    alert_name="SecretsMembersWrong", why_not_local=SILENCE)
MEMBERS = Check("MembersWrong", WARNING, SERVICE, pages.INDEX, "A member is unhealthy, missing, or not in the inventory.",
    "For an unhealthy member, check its journal, clock and cluster port. To add or remove one, run "
    "`egi.secrets.operate.replace_site`.",
    delay="5m")
# A standby is compared with an earlier index of the active node, because the nodes are not read at the same moment.
LAG = Check("MemberBehind", WARNING, HOST, pages.INDEX, f"The node is more than {BEHIND} Raft entries behind.",
    "If it does not catch up in a minute, read `journalctl -u openbao -t bao -t systemd` there, and check its disk "
    "and network.",
    delay="5m", alert_name="SecretsMembersWrong", why_not_local=COMPARISON, promql="vault_raft_storage_stats_applied_index"
    f" < scalar(max(vault_raft_storage_stats_applied_index offset 1m)) - {BEHIND}")
NO_REDUNDANCY = Check("NoRedundancy", WARNING, SERVICE, pages.REPLACE, "The service stops if one more node fails.",
    "Bring back the node that is down. If the cluster has fewer than three members, add a site.",
    delay="5m", routine=True, promql="vault_autopilot_failure_tolerance == 0 and on (instance) vault_core_active == 1")
NO_TAKEOVER = Check("AuditDevicesDiffer", WARNING, SERVICE, pages.CHANGE_AUDIT,
    "A standby cannot become active, because its audit device differs from that of the active node.",
    "Do not restart or drain the active node. Give all nodes the same audit settings, as the runbook describes.",
    why_not_local=NO_METRIC)
KEY_MISSED = Check("KeyRotationMissed", WARNING, HOST, pages.ROTATE_KEY,
    "A standby cannot become active, because it has missed a rotation of the encryption key.",
    "Do not stop the active node. Run `egi.secrets.operate.upgrade_cluster`, which restarts this standby first.",
    delay="5m")
NOT_READ = Check("NodeNotRead", WARNING, HOST, pages.INDEX, "The controller cannot read the state of the node.",
    "Repair SSH or sudo on the node. Add `--ask-become-pass` for a sudo password, or `-e ansible_ssh_timeout=20` on a "
    "slow link.",
    why_not_local=CONTROLLER)
# fmt: on

_CHECK_BY_NODE_STATE = {"unreachable": UNREACHABLE, "failed": NOT_READ, "stopped": STOPPED, "no answer": STOPPED}
_CHECK_BY_NODE_STATE |= {damage.CRASHED: CRASHED, damage.DAMAGED: DAMAGED, "not joined": SEALED}


@rule(NO_QUORUM, NOT_INSTALLED, TWO_CLUSTERS, UNREACHABLE, STOPPED, SEALED, CRASHED, DAMAGED, NO_MEMBER, NOT_READ)
def servers(facts: Facts) -> Iterator[Finding | Note]:
    """Yield the nodes that do not serve."""
    non_members = not_members(facts)
    down = [node for node in facts.down if node.node not in non_members]
    planned = [node for node in down if _is_planned_downtime(node, facts)]
    yield from non_members.values()
    yield from _down_findings([node for node in down if node not in planned], len(facts.nodes))
    yield from (_maintenance_note(node, facts.maintenance[node.node]) for node in planned)


@rule(NO_ACTIVE, TWO_CLUSTERS, MEMBERS, CUT_OFF, NO_REDUNDANCY)
def membership(facts: Facts) -> Iterator[Finding]:
    """Yield the problems of the cluster that are not caused by a node that is down or lagging."""
    lagging = [node.node for node in facts.nodes if (node.behind or 0) > BEHIND and node.voter is not False]
    # A node without the current encryption key sends no Raft heartbeats, so treat it as lagging.
    lagging += [name for name, member in facts.members.items() if member.missing_key]
    yield from _membership_findings(facts, {*not_members(facts), *(node.node for node in facts.down), *lagging, *facts.away})


def not_members(facts: Facts) -> dict[str, Finding]:
    """Return node → problem, for the nodes that unsealing would not bring back into the cluster."""
    states = facts.states
    disks = _new_host_findings(states, facts.members) | _disk_findings(states, list(facts.members.values()))
    # Leave out damaged nodes, because their first repair step is different: their files must be moved away.
    damaged = [node.node for node in facts.nodes if node.state == damage.DAMAGED]
    return {name: finding for name, finding in disks.items() if name not in damaged} | _pre_recovery_data_findings(
        states, facts.nodes
    )


def _membership_findings(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    unsealed, size = [facts.members[node.node] for node in facts.nodes if node.state in UNSEALED], len(facts.nodes)
    all_unsealed, active = len(unsealed) == size, sum(member.active for member in unsealed)
    split = active > 1 or len({member.cluster_id for member in unsealed if member.cluster_id}) > 1
    check = TWO_CLUSTERS if split else MEMBERS if active else NO_ACTIVE
    yield from map(
        check.found, cluster_problems(unsealed, list(facts.members), all_unsealed=all_unsealed, reported=reported)
    )
    if is_majority(size - len(facts.down), size):
        yield from map(CUT_OFF.found, standby_problems(unsealed, all_unsealed=all_unsealed))
    if not facts.down and size < MIN_MEMBERS:
        members = "one member" if size == 1 else f"{size} members"
        yield NO_REDUNDANCY.found(f"A cluster with {members} cannot lose any. Add a site.")


@rule(KEY_MISSED, NO_TAKEOVER)
def standbys(facts: Facts) -> Iterator[Finding]:
    """Yield the standbys that would not become active if they were elected."""
    for obstacle in facts.obstacles:
        message = f"{obstacle} Until then, do not stop the active node."
        if obstacle.cause is Cause.KEY:
            yield KEY_MISSED.found(message, obstacle.node)
        elif obstacle.cause is Cause.AUDIT:
            yield NO_TAKEOVER.found(message)


@rule(LAG, NOT_READ)
def lag(facts: Facts) -> Iterator[Finding]:
    """Yield the standbys that are behind the active node."""
    for node in facts.nodes:
        if node.state == "standby" and node.behind is None and active_index(facts.states, facts.members) is not None:
            message = f"It is not known how far {node.node} is behind, because its metrics lack the Raft index."
            yield NOT_READ.found(f"{message} Run this again.", node.node)
        elif (node.behind or 0) > BEHIND:
            message = f"{node.node} is {node.behind} Raft entries behind the active node."
            yield LAG.found(f"{message} If it does not catch up in a minute, check its journal.", node.node)


def _is_planned_downtime(node: NodeStatus, facts: Facts) -> bool:
    """Return whether a node's downtime is planned: an operator has drained its site, and another node is active."""
    hold, broken = facts.maintenance.get(node.node), node.state in ("failed", damage.CRASHED, damage.DAMAGED)
    has_active = any(member.active for member in facts.members.values())
    return hold is not None and hold["by"] != ROLLING_RESTART and has_active and not broken


def _maintenance_note(node: NodeStatus, hold: Hold) -> Note:
    end = f" The hold has no end. To set one, run egi.secrets.operate.drain_site -e site={node.site} -e for=2h."
    return Note(
        f"{node.node} is under maintenance ({node.state}). Afterwards, start it and run egi.secrets.operate.unseal, then "
        f"egi.secrets.operate.restore_site -e site={node.site}.{'' if hold['until'] else end}"
    )


def _down_findings(down: Sequence[NodeStatus], members: int) -> Iterator[Finding]:
    """Yield the problems of nodes that do not serve. Sealed nodes are one problem, because one run unseals them all."""
    lost = [node.node for node in down if node.state == "unreachable" and not node.api_role]
    if is_majority(len(lost), members) and len(lost) < members:
        text = f"{', '.join(lost)} cannot be reached, so the cluster may have no quorum. Start one of them, and unseal it."
        yield NO_QUORUM.found(f"{text} If they are permanently lost, run egi.secrets.operate.recover_quorum.")
    for node in down:
        if node.state != "sealed":
            yield (NOT_READ if node.serves else _CHECK_BY_NODE_STATE[node.state]).found(_down_message(node), node.node)
    if sealed := [node.node for node in down if node.state == "sealed"]:
        hosts, (are, them) = ", ".join(sealed), ("are", "them") if sealed[1:] else ("is", "it")
        yield SEALED.found(f"{hosts} {are} sealed. Unseal {them} with egi.secrets.operate.unseal.", hosts)


def _down_message(node: NodeStatus) -> str:
    advice = "Check that its host is running. Then unseal it with egi.secrets.operate.unseal."
    if node.api_role:
        advice = (
            f"Its API responds: it is {node.api_role}. Repair SSH or the host. "
            "On a slow link, add -e ansible_ssh_timeout=20."
        )
    sudo_advice = "If this is about sudo, add --ask-become-pass."
    if "must have a tty" in node.why:
        sudo_advice = "Run visudo on that host, and add the line `Defaults:<your login> !requiretty` at the end."
    return {
        "unreachable": f"{node.node} cannot be reached by SSH{f' ({node.why})' if node.why else ''}. {advice}",
        "failed": f"The state of {node.node} could not be read: {node.why or 'no reason given'}. {sudo_advice}",
        "stopped": f"The server on {node.node} is stopped. Start it (systemctl start on that host), then unseal it.",
        damage.CRASHED: f"The server on {node.node} {node.why}.",
        damage.DAMAGED: f"The server on {node.node} {node.why}. Do not unseal it.",
        "no answer": f"The server on {node.node} does not respond on its Unix socket. Check its journal.",
        "not joined": f"{node.node} has not joined the cluster yet. It joins when another node is unsealed.",
    }[node.state]


def _pre_recovery_data_findings(states: Mapping[str, NodeState], nodes: Sequence[NodeStatus]) -> dict[str, Finding]:
    """Return node → problem, for the nodes whose data is from before a quorum recovery."""
    roles = {node.node: node.api_role or node.state for node in nodes}
    all_states = {node.node: states.get(node.node) for node in nodes}
    findings = [TWO_CLUSTERS.found(message) for message in recoveries.problems(all_states, roles)]
    return dict.fromkeys(recoveries.left_behind(all_states, roles), findings[0]) if findings else {}


def _disk_findings(states: Mapping[str, NodeState], members: Sequence[Member]) -> dict[str, Finding]:
    """Return node → problem, for members without Raft data and removed members that still have it.

    Unsealing does not repair either case.
    """
    empty = [name for name, state in states.items() if state.get("has_raft_data") is False]
    with_data = [name for name, state in states.items() if state.get("has_raft_data") is True]
    command = "egi.secrets.operate.replace_site -e remove={}"
    messages = {
        name: f"{name} is a member of Raft, but has no Raft data. Check that the filesystem with its data is mounted. If "
        f"the data is lost, remove it and add it as a new member: run {command.format(name)}."
        for name in members_without_data(members, empty)
    }
    serving = {member.name for member in members if member.responds and not member.sealed}
    is_alone = any(member.active and member.autopilot and len(member.autopilot.nodes) == 1 for member in members)
    messages |= {
        name: f"{name} has data, but the active node is the only member of Raft. If this lasts for a minute, somebody else "
        "may have initialised one of the two. Delete nothing until you know which data is yours. Then stop the other "
        "server, and move its host to the group `spare`."
        if is_alone
        else f"{name} is not a member of Raft, but its disk has the data of a removed member. "
        f"{'If this lasts for a minute, run' if name in serving else 'Run'} "
        f"{command.format(name)} -e wipe=true, which deletes that data and adds it as a new member."
        for name in removed_members(members, with_data)
    }
    return {name: NO_MEMBER.found(message, name) for name, message in messages.items()}


def _new_host_findings(states: Mapping[str, NodeState], members: Mapping[str, Member]) -> dict[str, Finding]:
    """Return node → problem, for hosts that have never joined the cluster. They cannot be started or unsealed yet."""
    has_leader = any(member.active for member in members.values())
    findings = {}
    for name in states:
        member, running = members[name], states[name]["running"]
        joining = running and (not member.responds or member.initialized)
        if states[name].get("has_raft_data") is not False or joining:
            continue
        has_cluster = any(state.get("has_raft_data") for state in states.values())
        if has_cluster and waits_to_join(states[name]):
            message = f"{name} has not joined yet. Run egi.secrets.operate.unseal, which starts it when a node is active."
            findings[name] = SEALED.found(message, name)
        elif has_leader:
            message = f"{name} has not joined the cluster. Run egi.secrets.operate.replace_site, which adds it."
            findings[name] = NO_MEMBER.found(message, name)
        elif not has_cluster:
            message = f"{name} has no Raft data, and neither has any other node that was reached. {NOT_INSTALLED.remedy}"
            findings[name] = NOT_INSTALLED.found(message, name)
        elif not running:
            message = f"{name} has not joined the cluster. When a node is active, run egi.secrets.operate.replace_site."
            findings[name] = NO_MEMBER.found(message, name)
    return findings
