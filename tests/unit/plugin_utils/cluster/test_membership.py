"""The plan for changes of the Raft members: examples, and a model of Raft that every plan must keep working."""

import time
from dataclasses import dataclass, field, replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import MembershipError
from ansible_collections.egi.secrets.plugins.module_utils.raft import Peer
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import membership_server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.membership import (
    DEAD,
    Host,
    Kind,
    Request,
    Step,
    describe,
    next_step,
    notes,
    peers_of,
    plan,
)
from testkit.messages import Mentions

THREE = ("iisas", "infn", "ifca")
FIVE = (*THREE, "cesnet", "lip")
LOST: dict[str, Any] = {"role": "unreachable", "has_data": None}
EMPTY: dict[str, Any] = {"role": "unreachable", "has_data": False}


def hosts(*names: str, **others: dict[str, Any]) -> list[Host]:
    return [Host(name, **others.get(name, {})) for name in names]


def peers(*names: str, dead: tuple[str, ...] = (), leader: str = "iisas", joining: tuple[str, ...] = ()) -> list[Peer]:
    return [Peer(name, name not in joining, name not in dead, name == leader, 100) for name in names]


def request(*remove: str, wipe: bool = False) -> Request:
    return Request(remove, wipe, frozenset(FIVE))


def step_names(steps: list[Step]) -> list[str]:
    return [f"{step.kind} {step.name}".strip() for step in steps]


def test_nothing_changes_if_the_members_match() -> None:
    assert step_names(plan(hosts(*THREE), peers(*THREE), request())) == ["done"]
    assert describe(plan(hosts(*THREE), peers(*THREE), request())) == [Mentions("nothing to do")]


def test_a_reinstalled_host_joins_as_a_new_member() -> None:
    found = hosts(*THREE, ifca=EMPTY)
    assert step_names(plan(found, peers(*THREE, dead=("ifca",)), request("ifca"))) == ["remove ifca", "add ifca", "done"]


def test_no_member_is_removed_while_another_one_is_lost() -> None:
    step = next_step(hosts("iisas", "ifca", ifca=LOST), peers(*THREE, dead=("ifca",)), request("infn"))
    assert (step.kind, step.name) == (Kind.WAIT, "ifca")
    assert "ifca cannot be reached by SSH. Repair the host" in step.why


@pytest.mark.parametrize("role", ["uninitialised", "sealed", "unreachable"])
@pytest.mark.parametrize("dead", [(), ("ifca",)])
def test_a_host_with_an_empty_disk_does_not_rejoin_as_the_old_voter(role: str, dead: tuple[str, ...]) -> None:
    step = next_step(hosts(*THREE, ifca={"role": role, "has_data": False}), peers(*THREE, dead=dead), request())
    assert (step.kind, step.name) == (Kind.REFUSE, "ifca")
    assert "-e remove=ifca" in step.why


def test_the_old_member_is_removed_before_a_new_host_with_its_name_joins() -> None:
    found = hosts(*THREE, infn=EMPTY)
    assert step_names(plan(found, peers(*THREE, leader="infn"), request("infn"))) == [
        "step down infn",
        "remove infn",
        "add infn",
        "done",
    ]


def test_a_lost_host_is_removed_and_added_in_a_later_run() -> None:
    found = hosts(*THREE, ifca=LOST)
    assert step_names(plan(found, peers(*THREE, dead=("ifca",)), request("ifca"))) == ["remove ifca", "done"]
    assert "is not added in this run" in notes(found, peers(*THREE, dead=("ifca",)), request("ifca"))[0]


def test_a_running_site_is_removed_after_its_successor_has_joined() -> None:
    found = hosts("iisas", "infn", "lip", lip=EMPTY)
    assert step_names(plan(found, peers(*THREE, leader="ifca"), request("ifca"))) == [
        "add lip",
        "step down ifca",
        "remove ifca",
        "done",
    ]


def test_a_running_site_missing_in_the_inventory_stays_until_its_successor_votes() -> None:
    unlisted = Request(("ifca",), known=frozenset({"iisas", "infn", "cesnet"}))
    step = next_step(hosts("iisas", "infn", "cesnet", cesnet=EMPTY), peers(*THREE), unlisted)
    assert (step.kind, step.name) == (Kind.REFUSE, "ifca")
    assert "before cesnet is a voter" in step.why
    dead = next_step(hosts("iisas", "infn", "cesnet", cesnet=EMPTY), peers(*THREE, dead=("ifca",)), unlisted)
    assert (dead.kind, dead.name) == (Kind.REMOVE, "ifca")


def test_a_site_that_responds_is_not_treated_as_dead() -> None:
    """As after a short network failure or an election. It is removed later, after its successor has joined."""
    found, raft = hosts("iisas", "infn", "lip", lip=EMPTY), peers(*THREE, dead=("ifca",))
    raft[2] = replace(raft[2], answers=True)
    step = next_step(found, raft, request("ifca"))
    assert (step.kind, step.name) == (Kind.WAIT, "ifca")
    assert "is still running" in step.why


def test_a_dead_member_is_checked_again_before_its_removal(monkeypatch: pytest.MonkeyPatch) -> None:
    dead, running = Step(Kind.REMOVE, "ifca", DEAD), Step(Kind.ADD, "lip")
    responses, slept = iter([dead, running]), list[float]()
    monkeypatch.setattr(membership_server, "_next_step", lambda *_, **__: next(responses))
    monkeypatch.setattr(time, "sleep", slept.append)
    with pytest.raises(MembershipError, match=r"ifca was not removed.*: add lip"):
        membership_server.remove_member(membership_server.Inputs(Login(), [], [], request("ifca")), "ifca")
    assert slept == [membership_server._RECHECK_DELAY]


def test_a_server_that_is_not_stopped_is_reported() -> None:
    unlisted = Request(("ifca",), known=frozenset({"iisas", "infn"}))
    found = notes(hosts("iisas", "infn"), peers(*THREE, dead=("ifca",)), unlisted)
    assert "ifca is not in the inventory's groups vault and spare" in found[0]


def test_a_dead_site_is_removed_before_its_successor_joins() -> None:
    found = hosts("iisas", "infn", "lip", lip=EMPTY)
    assert step_names(plan(found, peers(*THREE, dead=("ifca",)), request("ifca"))) == ["remove ifca", "add lip", "done"]


def test_no_removal_breaks_the_quorum() -> None:
    step = next_step(hosts(*THREE, ifca=LOST), peers(*THREE, dead=("infn", "ifca")), request("ifca"))
    assert (step.kind, step.name) == (Kind.WAIT, "ifca")
    assert step.why == Mentions("Without ifca, 1 of 2 voters", "not a quorum")


def test_a_cluster_grows_to_five_sites_and_shrinks_to_three() -> None:
    grown = hosts(*FIVE, cesnet=EMPTY, lip=EMPTY)
    assert step_names(plan(grown, peers(*THREE), request())) == ["add cesnet", "add lip", "done"]
    assert step_names(plan(hosts(*THREE), peers(*FIVE, leader="lip"), request("cesnet", "lip"))) == [
        "remove cesnet",
        "step down lip",
        "remove lip",
        "done",
    ]


@pytest.mark.parametrize(
    ("found", "raft", "asked", "expected"),
    [
        (hosts("iisas", "infn", infn=LOST), peers(*THREE, dead=("infn",)), request("ifca"), "infn cannot be reached"),
        (hosts("iisas", "infn"), peers(*THREE, dead=("infn",)), request("ifca"), "Autopilot reports infn as unhealthy"),
        (hosts("iisas", "infn"), peers(*THREE), request("ifca"), "could not lose another one"),
        (hosts(*THREE), peers(*FIVE), request("lip"), "-e remove=lip,cesnet"),
        (hosts(*FIVE, lip=EMPTY), peers(*FIVE[:4], dead=("cesnet",)), request(), "Autopilot reports cesnet as unhealthy"),
        (hosts(*FIVE[:4], cesnet={"role": "unreachable"}), peers(*THREE), request(), "-e remove=cesnet -e wipe=true"),
        (hosts(*THREE, ifca=LOST), peers(*THREE), request("ifca"), "ifca is still running"),
        (hosts(*THREE), None, request(), "the active node is missing in the inventory's group vault"),
        (
            hosts(*THREE, ifca={"role": "sealed"}, infn=LOST),
            None,
            request(),
            "1 of 3 are unsealed. Unseal a majority first",
        ),
        (hosts(*THREE, ifca={"role": "active"}), None, request(), "ifca is the active node but does not return the members"),
        (
            hosts(*THREE, ifca={"role": "active"}, infn={"role": "active"}),
            None,
            request(),
            "infn and ifca both report that they are active",
        ),
        (hosts(*FIVE, lip=EMPTY), peers(*FIVE[:4], joining=("cesnet",)), request(), "cesnet is not a voter yet"),
    ],
)
def test_the_plan_refuses_or_waits_if_the_cluster_has_a_problem(
    found: list[Host], raft: list[Peer] | None, asked: Request, expected: str
) -> None:
    steps = plan(found, raft, asked)
    assert steps[-1].kind in (Kind.REFUSE, Kind.WAIT)
    assert len(steps) == 1
    assert expected in steps[-1].why


def test_a_member_with_its_data_is_never_removed() -> None:
    for role in ("active", "standby", "sealed", "unreachable"):
        found = hosts(*THREE, ifca={"role": role})
        assert all(
            step.name != "ifca" or step.kind is not Kind.REMOVE for step in plan(found, peers(*THREE), request("ifca"))
        )
        assert "is not removed" in notes(found, peers(*THREE), request("ifca"))[0]


def test_removing_a_member_that_is_already_gone_gives_only_a_note() -> None:
    found = hosts("iisas", "infn", "lip", lip=EMPTY)
    assert step_names(plan(found, peers("iisas", "infn"), request("paris"))) == ["add lip", "done"]
    assert "paris is neither a member of Raft (iisas, infn)" in notes(found, peers("iisas", "infn"), request("paris"))[0]


def test_a_disk_is_emptied_only_with_wipe() -> None:
    found = hosts(*FIVE[:4], cesnet={"role": "unreachable"})
    assert step_names(plan(found, peers(*THREE), request("cesnet", wipe=True))) == ["empty cesnet", "add cesnet", "done"]


def test_a_member_that_lags_is_waited_for() -> None:
    raft = [*peers("iisas", "infn"), Peer("ifca", index=100)]
    raft[0] = Peer("iisas", leader=True, index=5000)
    raft[1] = Peer("infn", index=5000)
    assert "is at Raft entry 100 of 5000" in next_step(hosts(*THREE), raft, request()).why


def test_an_interrupted_join_continues() -> None:
    found = hosts(*FIVE[:4], cesnet={"role": "sealed", "has_data": False})
    assert step_names(plan(found, peers(*FIVE[:4], dead=("cesnet",), joining=("cesnet",)), request()))[0] == "add cesnet"


def test_server_responses_are_parsed() -> None:
    configuration = {"config": {"servers": [{"node_id": "iisas", "address": "x:8201", "leader": True, "voter": True}]}}
    autopilot = {"servers": {"iisas": {"healthy": True, "last_index": 7}}}
    assert peers_of(configuration, autopilot) == [Peer("iisas", leader=True, index=7)]
    assert peers_of(configuration, {"servers": {}}) == [Peer("iisas", healthy=False, leader=True)]
    with pytest.raises((KeyError, TypeError)):
        peers_of({}, {})


# --- a model of Raft -----------------------------------------------------------------------------------------------------


@dataclass
class Machine:
    """A host of the inventory, or a member that is not in it. `log`: the committed entries that it has acknowledged."""

    alive: bool = True
    reached: bool = True
    log: set[int] | None = None  # None: an empty disk


@dataclass
class Raft:
    """A model of Raft: a configuration, logs and majorities, without health, requests or inventories."""

    machines: dict[str, Machine]
    voters: set[str]
    learners: set[str] = field(default_factory=set)
    leader: str = ""
    committed: set[int] = field(default_factory=set)
    disconnected: set[str] = field(default_factory=set)  # members that the leader cannot reach

    @property
    def majority(self) -> int:
        return len(self.voters) // 2 + 1

    @property
    def working(self) -> set[str]:
        """Voters that take part in an election: alive, and with their log."""
        return {name for name in self.voters if self.machines[name].alive and self.machines[name].log is not None}

    @property
    def has_quorum(self) -> bool:
        return len(self.working) >= self.majority

    @property
    def safe(self) -> bool:
        """Whether every majority that could elect a leader has each committed entry."""
        return all(
            sum(entry not in (self.machines[name].log or set()) for name in self.voters) < self.majority
            for entry in self.committed
        )

    def elect(self) -> None:
        if self.leader not in self.working:
            full = [name for name in sorted(self.working) if self.committed <= (self.machines[name].log or set())]
            self.leader = full[0] if self.has_quorum and full else ""

    def commit(self, entry: int) -> None:
        """Replicate an entry to all members that are alive."""
        if self.leader:
            self.committed.add(entry)
            for name in self.voters | self.learners:
                machine = self.machines[name]
                if machine.alive and machine.log is not None:
                    machine.log.add(entry)


def seen(raft: Raft, named: list[str]) -> tuple[list[Host], list[Peer] | None]:
    """Return the planner's view of the model: the inventory hosts, and the Raft peers (None without a leader)."""
    found = []
    for name in named:
        machine = raft.machines[name]
        serves = machine.alive and machine.log is not None and name in raft.voters | raft.learners
        role = ("active" if name == raft.leader else "standby") if serves and raft.leader else "unreachable"
        has_data = machine.log is not None if machine.reached and machine.alive else None
        found.append(Host(name, role, has_data))
    if not raft.leader:
        return found, None
    members = sorted(raft.voters) + sorted(raft.learners)
    return found, [
        Peer(
            name,
            name in raft.voters,
            raft.machines[name].alive
            and raft.machines[name].log is not None
            and name not in raft.disconnected - {raft.leader},
            name == raft.leader,
            len(raft.machines[name].log or ()),
            raft.machines[name].reached and raft.machines[name].alive and raft.machines[name].log is not None,
        )
        for name in members
    ]


@dataclass(frozen=True)
class Scenario:
    """The initial state of the model, the request of the operator, and the faults."""

    states: dict[str, Machine]
    voters: set[str]
    named: set[str]
    requested: set[str]
    empty: bool
    faults: list[tuple[int, str, str]]  # turn, machine, fault
    disconnects: list[tuple[int, str]]  # turn, member that the leader does not reach

    @property
    def order(self) -> list[str]:
        return [name for name in FIVE if name in self.named]

    @property
    def request(self) -> Request:
        return Request(tuple(sorted(self.requested)), self.empty, frozenset(FIVE))

    def begin(self) -> Raft:
        """Return a cluster in which disks may be empty, but a quorum has its data."""
        copies = {name: Machine(each.alive, each.reached, each.log) for name, each in self.states.items()}
        raft = Raft(copies, set(self.voters))
        for name, machine in raft.machines.items():
            machine.log = None if machine.log is None else set()
            if name in raft.voters and machine.log is None and len(raft.working) < raft.majority:
                machine.log = set()
        raft.elect()
        raft.commit(0)
        return raft

    def inject_faults(self, raft: Raft, turn: int) -> None:
        """Apply the faults of a turn."""
        raft.disconnected = {name for when, name in self.disconnects if when == turn}
        for when, name, fault in self.faults:
            if when == turn:
                raft.machines[name].alive = fault != "die"
                if fault == "reinstall":
                    raft.machines[name].log = None
        raft.elect()


def removed(raft: Raft, scenario: Scenario, name: str) -> None:
    machine, members = raft.machines[name], raft.voters | raft.learners
    works = machine.alive and machine.log is not None
    assert name in scenario.requested, "only members that the operator named are removed"
    assert name != raft.leader, "a leader steps down first"
    assert not (name in scenario.named and works and machine.reached), "a member in the inventory that has its data stays"
    if works and (name not in raft.disconnected or (machine.reached and name in raft.voters)):
        dead = {member for member in members if not raft.machines[member].alive or raft.machines[member].log is None}
        assert not dead, "dead members are removed first"
        assert not raft.learners, "one change at a time"
    raft.voters.discard(name)
    raft.learners.discard(name)


def added(raft: Raft, scenario: Scenario, name: str) -> None:
    machine, staying = raft.machines[name], (raft.voters | raft.learners) - scenario.requested
    assert name in scenario.named
    assert machine.log is None, "a new member has an empty disk"
    assert all(raft.machines[each].alive for each in staying - {name}), "no host joins while a member is unhealthy"
    assert not raft.learners - {name}, "one change at a time"
    assert name not in raft.voters, "a new member does not vote at once"
    raft.learners.add(name)
    if machine.alive:
        machine.log = set(raft.committed)
        raft.learners.discard(name)
        raft.voters.add(name)


def emptied(raft: Raft, scenario: Scenario, name: str) -> None:
    assert scenario.empty
    assert name in scenario.requested
    assert name not in raft.voters | raft.learners
    raft.machines[name].log = None


def stepped_down(raft: Raft, _: Scenario, name: str) -> None:
    assert name == raft.leader
    assert raft.working - {name}, "another node can become active"
    raft.leader = min(raft.working - {name})


def done(raft: Raft, scenario: Scenario, _: str) -> None:
    members = raft.voters | raft.learners
    assert members >= scenario.named - scenario.requested
    assert members <= scenario.named


CARRY_OUT = {
    Kind.REMOVE: removed,
    Kind.ADD: added,
    Kind.EMPTY: emptied,
    Kind.STEP_DOWN: stepped_down,
    Kind.DONE: done,
    Kind.WAIT: lambda *_: None,
    Kind.REFUSE: lambda *_: None,
}
names = st.sampled_from(FIVE)
machines = st.builds(
    lambda dead, unreached, fresh: Machine(dead > 0, unreached > 0, set() if fresh else None),
    st.integers(0, 4),
    st.integers(0, 6),
    st.integers(0, 5),
)
scenarios = st.builds(
    Scenario,
    states=st.fixed_dictionaries(dict.fromkeys(FIVE, machines)),
    voters=st.sets(names, min_size=1),
    named=st.sets(names, min_size=1),
    requested=st.sets(names),
    empty=st.booleans(),
    faults=st.lists(st.tuples(st.integers(0, 7), names, st.sampled_from(["die", "wake", "reinstall"])), max_size=4),
    disconnects=st.lists(st.tuples(st.integers(0, 7), names), max_size=6),
)


@settings(max_examples=200)
@given(scenario=scenarios)
def test_no_step_loses_the_quorum_or_an_entry(scenario: Scenario) -> None:
    raft = scenario.begin()
    for turn in range(10):
        scenario.inject_faults(raft, turn)
        before = raft.safe, raft.has_quorum
        step = next_step(*seen(raft, scenario.order), scenario.request)
        CARRY_OUT[step.kind](raft, scenario, step.name)
        assert raft.has_quorum or not before[1], step
        assert raft.safe or not before[0], step
        raft.elect()
        raft.commit(turn + 1)


@given(
    start=st.sets(st.sampled_from(FIVE), min_size=3),
    named=st.sets(st.sampled_from(FIVE), min_size=3),
    dead=st.sampled_from(FIVE),
    leader=st.sampled_from(FIVE),
)
def test_after_a_plan_the_raft_members_match_the_inventory(start: set[str], named: set[str], dead: str, leader: str) -> None:
    """With at most one dead member, if the operator names all members to remove."""
    raft = peers(*sorted(start), dead=(dead,) if dead in start else (), leader=min(start - {dead, leader} or start - {dead}))
    found = [Host(name) if name in start - {dead} else Host(name, "unreachable", False) for name in FIVE if name in named]

    steps = plan(found, raft, Request(tuple(sorted((start - named) | {dead})), False, frozenset(FIVE)))

    if not (start & named) - {dead}:
        assert (steps[-1].kind, "second run" in steps[-1].why) == (Kind.REFUSE, True)
        return
    assert steps[-1].kind is Kind.DONE, steps
    gone = [step.name for step in steps if step.kind is Kind.REMOVE]
    assert not gone or dead not in start or gone[0] == dead
    joined = {step.name for step in steps if step.kind is Kind.ADD}
    assert (start - set(gone)) | joined == named
