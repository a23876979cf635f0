"""Decides which change of the Raft members comes next, or why none is possible.

A pure function of Raft's configuration, the state of the inventory's hosts, and the members that the operator agrees to
remove. Every change leaves a majority of the voters running. The next one waits until all members are healthy.

1. Dead members are removed. This cannot break the quorum.
2. Missing hosts are added, one at a time. Each is a non-voter until autopilot makes it a voter.
3. Running members are removed, if enough members remain.

A reinstalled host with the name of a member must not rejoin as that member: Raft would let it vote at once with an empty log
(seen with OpenBao 2.7), and could elect a leader that lacks acknowledged entries. So its old member is removed first, and
the host joins as a new one.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from ...module_utils.common.quorum import is_majority
from ...module_utils.node.damage import DAMAGED, Damage, damage_message, still_applies
from ...module_utils.raft import BEHIND, Peer

MIN_VOTERS = 3  # a smaller cluster cannot tolerate a failure
DEAD = "it is dead"  # reason for a removal that comes before hosts are added


class Kind(StrEnum):
    """Kind of a step. `wait`: the reason may disappear by itself; `refuse`: the operator must change something."""

    EMPTY = "empty"
    STEP_DOWN = "step down"
    REMOVE = "remove"
    ADD = "add"
    WAIT = "wait"
    REFUSE = "refuse"
    DONE = "done"


CHANGES = (Kind.EMPTY, Kind.REMOVE, Kind.ADD)


@dataclass(frozen=True)
class Step:
    """A step of the plan.

    Attributes:
        kind: what to do.
        name: Raft node id of the host or member; empty if there is none.
        why: the reason, a sentence or a part of one.
    """

    kind: Kind
    name: str = ""
    why: str = ""


@dataclass(frozen=True)
class Host:
    """A host of the inventory's group vault.

    Attributes:
        name: its Raft node id.
        role: role reported by its API: active, standby, sealed, uninitialised or unreachable.
        has_data: its disk holds Raft data; None if SSH does not reach the host.
        damage: why its server could not start or use its data when the run began.
    """

    name: str
    role: str = "standby"
    has_data: bool | None = True
    damage: Damage | None = None

    @property
    def serves(self) -> bool:
        """Whether it is an unsealed member."""
        return self.role in ("active", "standby")

    @property
    def empty(self) -> bool:
        """Whether it has no data: it was never a member, or was reinstalled."""
        return self.has_data is False and not self.serves

    @property
    def broken(self) -> str:
        """Why its server cannot run, or empty. A failed start without data is ignored: the installation may fix it."""
        if not self.damage or not still_applies(self.damage, self.role):
            return ""
        return damage_message(self.name, self.damage) if self.has_data or self.damage["kind"] == DAMAGED else ""

    @property
    def lost(self) -> bool:
        """Whether neither SSH nor its API reach it."""
        return self.has_data is None and self.role == "unreachable"


@dataclass(frozen=True)
class Request:
    """What the operator asks for.

    Attributes:
        remove: Raft node ids of the members to remove.
        wipe: the disks of these hosts may be emptied once they are not members.
        known: inventory names and Raft node ids of all hosts in the inventory's groups vault and spare.
    """

    remove: tuple[str, ...] = ()
    wipe: bool = False
    known: frozenset[str] = frozenset()


def peers_of(configuration: Mapping[str, object], autopilot: Mapping[str, object]) -> list[Peer]:
    """Return the members of Raft.

    Args:
        configuration: response of sys/storage/raft/configuration.
        autopilot: response of sys/storage/raft/autopilot/state. A member that is missing there counts as unhealthy.

    Raises:
        KeyError, TypeError, ValueError: a response has another format.
    """
    config, states = configuration["config"], autopilot["servers"]
    if not isinstance(config, Mapping) or not isinstance(states, Mapping):
        raise TypeError("Raft's configuration or autopilot's server list is not a JSON object")
    return [
        Peer(
            name=str(server["node_id"]),
            voter=bool(server["voter"]),
            healthy=bool(states.get(server["node_id"], {}).get("healthy")),
            leader=bool(server["leader"]),
            index=int(states.get(server["node_id"], {}).get("last_index") or 0),
        )
        for server in config["servers"]
    ]


def next_step(hosts: Sequence[Host], peers: Sequence[Peer] | None, request: Request) -> Step:
    """Return the next step.

    Args:
        hosts: all hosts of the inventory's group vault, in its order.
        peers: all members of Raft; None if no active node responded.
        request: what the operator asks for.
    """
    if peers is None:
        broken = [host.broken for host in hosts if host.broken]
        if broken and not is_majority(len(hosts) - len(broken), len(hosts)):
            return Step(Kind.REFUSE, why=" ".join(["No node is active.", *broken]))
        return Step(Kind.WAIT, why=" ".join([_no_active_node_message(hosts), *broken]))
    planner = _Planner(hosts, peers, request)
    for rule in (
        planner.refuse_unlisted_members,
        planner.require_a_member_that_stays,
        planner.refuse_damaged_hosts,
        planner.require_ssh,
        planner.remove_dead_members,
        planner.require_healthy_members,
        planner.add_missing_hosts,
        planner.remove_running_members,
    ):
        step = rule()
        if step is not None:
            return step
    return Step(Kind.DONE)


def _no_active_node_message(hosts: Sequence[Host]) -> str:
    """Return a message that explains why no active node responded. One possible cause is that the inventory omits it."""
    active = [host.name for host in hosts if host.role == "active"]
    if len(active) == 1:
        return f"{active[0]} is the active node but does not return the members. Check its journal, then run this again."
    if active:
        return f"{' and '.join(active)} both report that they are active, which is temporary. Run this again."
    serving = sum(host.serves for host in hosts)
    state = f"No host of the inventory is the active node, and {serving} of {len(hosts)} are unsealed."
    if not is_majority(serving, len(hosts)):
        return f"{state} Unseal a majority first: egi.secrets.operate.unseal."
    return (
        f"{state} An election is in progress, or the active node is missing in the inventory's group vault. Run this again. "
        "If the error persists, add that node to the group: `sys/leader` of the other nodes returns its address. To remove "
        "it, put it into the group spare instead, and name it in -e remove=. If its name already resolves to a new host, "
        "stop the old server."
    )


def notes(hosts: Sequence[Host], peers: Sequence[Peer] | None, request: Request) -> list[str]:
    """Return a warning for each part of the operator's request that is skipped without failing the run."""
    if peers is None:
        return []
    planner = _Planner(hosts, peers, request)
    kept = [
        f"{name} is not removed: it is in the inventory's group vault and has its data. To remove it, take it out of that "
        "group."
        for name in request.remove
        if name in planner.peers and name in planner.hosts and name not in planner.removable
        if not planner.hosts[name].broken
    ]
    later = [
        f"{host.name} cannot be reached by SSH and is not added in this run. UNREACHABLE above says why; a reinstalled host "
        "has another host key. Install it, then run this again."
        for host in hosts
        if host.name in request.remove and host.has_data is None and not host.serves
    ]
    # Repeating a run with the same options must succeed, so this is not an error.
    gone = [
        f"{name} is neither a member of Raft ({', '.join(planner.peers)}) nor a host of the inventory. An earlier run has "
        "removed it, or the name is wrong."
        for name in request.remove
        if name not in planner.peers and name not in request.known
    ]
    not_stopped = [
        f"{name} is not in the inventory's groups vault and spare, so its server is not stopped. If it still runs, switch "
        "it off."
        for name in planner.removable
        if name not in request.known
    ]
    return kept + later + gone + not_stopped


def plan(hosts: Sequence[Host], peers: Sequence[Peer] | None, request: Request) -> list[Step]:
    """Return all steps, assuming that each succeeds.

    Args:
        hosts: all hosts of the inventory's group vault, in its order.
        peers: all members of Raft; None if no active node responded.
        request: what the operator asks for.

    Returns:
        The last step is `done`, or `wait` or `refuse` with the reason.
    """
    steps: list[Step] = []
    hosts, peers = list(hosts), None if peers is None else list(peers)
    while not steps or steps[-1].kind not in (Kind.DONE, Kind.REFUSE, Kind.WAIT):
        step = next_step(hosts, peers, request)
        steps.append(step)
        if peers is not None:
            hosts, peers = _state_after(step, hosts, peers)
    return steps


def describe(steps: Sequence[Step]) -> list[str]:
    """Return a plan as text, a line for each change."""
    texts = {
        Kind.EMPTY: "stop {name}, which is not a member, and delete its data",
        Kind.STEP_DOWN: "make {name} step down",
        Kind.REMOVE: "remove {name} from Raft: {why}",
        Kind.ADD: "install {name}, join it to the cluster, and wait until it is a voter that has caught up",
    }
    changes = [step for step in steps if step.kind in texts]
    if steps[-1].kind is Kind.DONE and not changes:
        return ["The members of Raft match the inventory. There is nothing to do."]
    return [
        f"{number}. {texts[step.kind].format(name=step.name, why=step.why)}" for number, step in enumerate(changes, start=1)
    ]


def _state_after(step: Step, hosts: Sequence[Host], peers: Sequence[Peer]) -> tuple[list[Host], list[Peer]]:
    """Return the state after a step that succeeded."""
    if step.kind is Kind.REMOVE:
        return list(hosts), [peer for peer in peers if peer.name != step.name]
    if step.kind is Kind.EMPTY:
        emptied = [Host(step.name, "unreachable", has_data=False) if host.name == step.name else host for host in hosts]
        return emptied, list(peers)
    if step.kind is Kind.STEP_DOWN:
        successor = next(peer.name for peer in peers if peer.voter and peer.healthy and peer.name != step.name)
        return list(hosts), [replace(peer, leader=peer.name == successor) for peer in peers]
    if step.kind is Kind.ADD:
        newest = max((peer.index for peer in peers), default=0)
        others = [peer for peer in peers if peer.name != step.name]
        joined = [Host(step.name) if host.name == step.name else host for host in hosts]
        return joined, [*others, Peer(step.name, index=newest)]
    return list(hosts), list(peers)


class _Planner:
    """The rules, in the order in which `next_step` applies them. Each returns a step, or None if it does not apply."""

    def __init__(self, hosts: Sequence[Host], peers: Sequence[Peer], request: Request) -> None:
        self.hosts = {host.name: host for host in hosts}
        self.peers = {peer.name: peer for peer in peers}
        self.request = request
        # A member that is in the inventory and has its data is never removed, even if the operator names it.
        self.removable = [
            name
            for name in request.remove
            if name in self.peers and (name not in self.hosts or self.hosts[name].empty or self.hosts[name].lost)
        ]

    def refuse_unlisted_members(self) -> Step | None:
        """Refuse to continue if a Raft member is missing from the inventory and is not named for removal.

        Also refuse to add hosts while a running member is missing from the inventory, because the firewalls would block it
        before its replacement is a voter.
        """
        unlisted = [name for name in self.peers if name not in self.hosts and name not in self.request.remove]
        if unlisted:
            return Step(
                Kind.REFUSE,
                unlisted[0],
                f"{unlisted[0]} is a member of Raft but not in the inventory's group vault. Add it to the group, or remove "
                f"it with -e remove={','.join([*self.request.remove, *unlisted])}.",
            )
        unknown = [name for name in self.removable if self.peers[name].healthy and name not in self.request.known]
        added = [name for name in self.hosts if name not in self.peers]
        if unknown and added:
            return Step(
                Kind.REFUSE,
                unknown[0],
                f"{unknown[0]} is a running member but not in the inventory. The firewalls of the other members would block "
                f"it before {added[0]} is a voter. Put {unknown[0]} into the inventory's group spare until it has been "
                "removed.",
            )
        return None

    def require_a_member_that_stays(self) -> Step | None:
        """Refuse to replace all members in one run: a new host joins through a member in the group vault."""
        if self.hosts.keys() & self.peers.keys():
            return None
        return Step(
            Kind.REFUSE,
            why="No member of Raft would stay in the group vault, so the new hosts could not join. Keep one of "
            f"{', '.join(self.peers)} in the group, and replace it in a second run.",
        )

    def refuse_damaged_hosts(self) -> Step | None:
        """Refuse to continue if a host's server cannot run, because waiting would not help.

        Hosts that are not members but still have data are left to `add_missing_hosts`.
        """
        for name, host in self.hosts.items():
            if host.broken and (name in self.peers or not host.has_data):
                return Step(Kind.REFUSE, name, host.broken)
        return None

    def require_ssh(self) -> Step | None:
        """Wait for members that SSH does not reach: their firewalls must admit new members."""
        for host in self.hosts.values():
            if host.has_data is None and (host.serves or host.name not in self.request.remove):
                return Step(
                    Kind.WAIT,
                    host.name,
                    f"{host.name} cannot be reached by SSH. Repair the host or the connection. If it is permanently lost, "
                    f"remove it with -e remove={host.name}.",
                )
        return None

    def remove_dead_members(self) -> Step | None:
        """Remove dead members first: then fewer voters are needed for a quorum."""
        for name in self.removable:
            peer, host = self.peers[name], self.hosts.get(name)
            if peer.healthy and host is not None and host.lost:
                return Step(
                    Kind.WAIT,
                    name,
                    f"{name} is still running: the other members reach it, but this controller does not. Switch it off, or "
                    "repair the connection.",
                )
            if peer.healthy and peer.voter:
                continue
            if peer.answers and peer.voter:
                return Step(
                    Kind.WAIT,
                    name,
                    f"{name} is still running: it responds, but autopilot reports it as unhealthy. A running member is "
                    "removed last, after the others are healthy. Repair the connection between it and the active node. If "
                    "that is not possible, stop its server.",
                )
            problem = self._quorum_problem(name)
            if problem:  # after an election, the new active node reports the others as unhealthy for a moment
                return Step(Kind.WAIT, name, problem)
            return Step(Kind.REMOVE, name, DEAD if not peer.healthy else "it has no vote")
        return None

    def require_healthy_members(self) -> Step | None:
        """Wait until all members that stay are healthy voters that have caught up."""
        for name, host in self.hosts.items():
            peer = self.peers.get(name)
            if peer is None or name in self.removable:
                continue
            if host.empty and not peer.voter:
                return Step(Kind.ADD, name)  # an interrupted run has begun to add it
            if host.empty:
                return Step(
                    Kind.REFUSE,
                    name,
                    f"{name} was reinstalled, but Raft still lists it as a voter. Remove the old member with "
                    f"-e remove={name}. The host then joins as a new one.",
                )
        newest = max((peer.index for peer in self.peers.values()), default=0)
        for name, peer in self.peers.items():
            if name in self.removable:
                continue
            problem = self._member_problem(peer, newest)
            if problem:
                return Step(Kind.WAIT, name, problem)
        return None

    def add_missing_hosts(self) -> Step | None:
        """Add hosts that are not members, one at a time."""
        for name, host in self.hosts.items():
            if name in self.peers or (host.has_data is None and name in self.request.remove):
                continue
            if not host.has_data:
                return Step(Kind.ADD, name)
            if self.request.wipe and name in self.request.remove:
                return Step(Kind.EMPTY, name)
            return Step(
                Kind.REFUSE,
                name,
                f"{name} is not a member of Raft, but its disk holds Raft data: of this cluster before it was removed, or "
                f"of another one. To delete that data and add {name} as a new member, run this with -e remove={name} "
                "-e wipe=true.",
            )
        return None

    def remove_running_members(self) -> Step | None:
        """Remove running members last, after all missing hosts have been added."""
        for name in self.removable:
            peer = self.peers[name]
            host = self.hosts.get(name)
            remaining = sum(each.voter for each in self.peers.values() if each.name != name)
            problem = self._quorum_problem(name)
            if not problem and host is None and remaining < MIN_VOTERS:
                problem = (
                    f"Without {name}, Raft would have {remaining} voters and could not lose another one. Add a member "
                    f"first, or keep {name}."
                )
            if problem:
                return Step(Kind.REFUSE, name, problem)
            if peer.leader:
                return Step(Kind.STEP_DOWN, name)
            why = "it is not in the inventory" if host is None else "its host was reinstalled or replaced"
            return Step(Kind.REMOVE, name, why)
        return None

    def _quorum_problem(self, name: str) -> str:
        """Return a message if removing this member would leave too few healthy voters for a quorum, or else ""."""
        voters = [peer for peer in self.peers.values() if peer.voter and peer.name != name]
        healthy = sum(peer.healthy for peer in voters)
        if is_majority(healthy, len(voters)):
            return ""
        return (
            f"Without {name}, {healthy} of {len(voters)} voters would be healthy, which is not a quorum. Repair the other "
            "members first."
        )

    def _member_problem(self, peer: Peer, newest: int) -> str:
        """Return why a member is not a healthy voter that has caught up; empty if it is."""
        host = self.hosts.get(peer.name)
        if not peer.healthy:
            advice = (
                f"It is {host.role}."
                if host is not None and not host.serves
                else "Check its journal, disk and clock. If its address changed, run egi.secrets.site, which opens the "
                "firewalls to it."
            )
            lost = f" If it is permanently lost, remove it with -e remove={peer.name}." if host and host.lost else ""
            return f"Autopilot reports {peer.name} as unhealthy. {advice} Nothing else is changed until it is healthy.{lost}"
        if not peer.voter:
            return f"{peer.name} is not a voter yet."
        if newest - peer.index > BEHIND:
            return f"{peer.name} is at Raft entry {peer.index} of {newest}."
        return ""
