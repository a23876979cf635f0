"""The lock that allows only one playbook run at a time, tested against a mock of its key-value entry."""

import copy
import os
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any, cast

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.errors import LockedError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock, lock_owner
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.lock import Lease, LockResult, Run
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.lock_owner import ProcEntry, Process

NOW = 1_800_000_000
LEASE = 600
ALICE = Run("alice", "egi.secrets.operate.upgrade_cluster", Process("laptop", "ann", "boot-1", 4711, 99))
BOB = Run("bob", "egi.secrets.site", Process("desk", "bob", "boot-2", 4711, 99))


@dataclass
class Kv:
    """A model of a key with check-and-set. `before_write`: functions to call just before the next writes."""

    content: dict[str, Any] = field(default_factory=dict)
    version: int = 0
    before_write: list[Callable[[], object]] = field(default_factory=list)

    def read(self, path: str) -> dict[str, Any]:
        return {"current_version": self.version} if "/metadata/" in path else {"data": self.content}

    def write(self, _path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        if self.before_write:
            self.before_write.pop()()
        if body["options"]["cas"] != self.version:
            raise RefusedError("n1", 400, ["check-and-set parameter did not match the current version"], "")
        self.version += 1
        self.content = copy.deepcopy(body["data"])
        return {"data": {"version": self.version}}

    @property
    def server(self) -> Server:
        return cast("Server", self)


def take(kv: Kv, run: Run, now: int = NOW, **arguments: Any) -> LockResult:
    return lock.take(kv.server, run, now, **{"lease": LEASE, "ended": lambda _process: False, **arguments})


def refused(kv: Kv, run: Run, now: int = NOW, **arguments: Any) -> str:
    with pytest.raises(LockedError) as caught:
        take(kv, run, now, **arguments)
    return str(caught.value)


def test_second_run_is_refused_with_the_lock_holders_name() -> None:
    kv = Kv()
    take(kv, ALICE)
    before = copy.deepcopy(kv.content)

    message = refused(kv, BOB, NOW + 125)

    assert "alice has held the lock since 2027-01-15 08:00:00 UTC (2 min)" in message
    assert "egi.secrets.operate.upgrade_cluster, process 4711 of ann on laptop" in message
    assert "expires at 2027-01-15 08:10:00 UTC" in message
    assert (kv.content, kv.version) == (before, 1)


def test_the_same_run_renews_the_lock() -> None:
    kv = Kv()
    first = take(kv, ALICE)
    again = take(kv, ALICE, NOW + 60)

    assert again.after == replace(cast("Lease", first.after), until=NOW + 60 + LEASE)
    assert again.messages == ()


def test_only_its_holder_releases_the_lock() -> None:
    kv = Kv()
    take(kv, ALICE)
    lock.release(kv.server, BOB)
    assert "alice has held" in refused(kv, BOB)

    lock.release(kv.server, ALICE)
    assert take(kv, BOB).version


def test_an_expired_lock_is_taken_over_with_a_message() -> None:
    kv = Kv()
    take(kv, ALICE)
    assert "alice" in refused(kv, BOB, NOW + LEASE - 1)

    (message,) = take(kv, BOB, NOW + LEASE).messages
    assert "alice has held the lock since" in message
    assert "expired at 2027-01-15 08:10:00 UTC" in message


def test_the_lock_of_an_ended_process_is_taken_over_at_once() -> None:
    kv = Kv()
    take(kv, ALICE)

    (message,) = take(kv, BOB, ended=lambda process: process.pid == 4711).messages
    assert "process 4711 on this controller has ended" in message


def test_take_over_applies_only_to_the_lock_with_the_given_label() -> None:
    kv = Kv()
    label = cast("Lease", take(kv, ALICE).after).label
    assert f"-e take_over={label}" in refused(kv, BOB)
    assert "you requested it with -e take_over" in take(kv, BOB, take_over=label).messages[0]
    assert "bob has held" in refused(kv, ALICE, take_over=label)


def test_a_run_that_lost_the_lock_stops_even_if_the_lock_is_free() -> None:
    kv = Kv()
    kept = take(kv, ALICE).version
    take(kv, BOB, NOW + LEASE)
    lost = refused(kv, ALICE, NOW + LEASE + 1, kept=kept)
    assert "did not renew it in time. bob has held" in lost

    lock.release(kv.server, BOB)
    assert "another run has taken and released it since" in refused(kv, ALICE, NOW + LEASE + 2, kept=kept)


def test_an_expired_lock_that_nobody_took_is_renewed() -> None:
    kv = Kv()
    kept = take(kv, ALICE).version
    assert take(kv, ALICE, NOW + 3 * LEASE, kept=kept).version


def test_check_mode_writes_no_lock() -> None:
    kv = Kv()
    assert not take(kv, ALICE, check_mode=True).version
    assert kv.version == 0
    take(kv, BOB)
    assert "bob has held" in refused(kv, ALICE, check_mode=True)
    lock.release(kv.server, BOB, check_mode=True)
    assert "bob has held" in refused(kv, ALICE)


@pytest.mark.parametrize("content", [{"run": "alice"}, {"holder": "alice", "until": 1}, asdict(Lease(ALICE, 1, None))])
def test_an_unreadable_lock_is_held_until_an_operator_takes_it_over(content) -> None:
    kv = Kv(content, version=7)
    assert "-e take_over=version-7" in refused(kv, BOB, NOW + 1000 * LEASE, ended=lambda _process: True)
    assert "counts as held" in refused(kv, BOB, check_mode=True)
    lock.release(kv.server, BOB)
    assert (kv.content, kv.version) == (content, 7)

    assert "took over a lock that it cannot read" in take(kv, BOB, take_over="version-7").messages[0]
    assert "bob has held" in refused(kv, ALICE)


def test_take_over_of_an_unreadable_lock_fails_if_it_was_renewed_concurrently() -> None:
    kv = Kv({"holder": "alice"}, version=7)
    kv.before_write = [lambda: kv.write(lock.PATH, {"options": {"cas": 7}, "data": {"holder": "alice"}})]
    assert "-e take_over=version-8" in refused(kv, BOB, take_over="version-7")


def test_a_run_stops_if_its_lock_has_become_unreadable() -> None:
    kv = Kv()
    kept = take(kv, ALICE).version
    kv.write(lock.PATH, {"options": {"cas": kept}, "data": {"holder": "bob"}})
    assert "lost the lock, and stops before its next change" in refused(kv, ALICE, kept=kept)


RUNS = [replace(ALICE, operator=name, process=replace(ALICE.process, pid=pid)) for pid, name in enumerate("abc")]
STEP = st.tuples(
    st.sampled_from(range(len(RUNS))),
    st.sampled_from(["take", "release", "renew", "die"]),
    st.integers(0, LEASE),  # seconds before this step
    st.lists(st.tuples(st.sampled_from(range(len(RUNS))), st.sampled_from(["take", "release"])), max_size=2),
)


@given(st.lists(STEP, max_size=30))
def test_no_two_runs_hold_the_lock_at_the_same_time(steps: list[tuple[int, str, int, list[tuple[int, str]]]]) -> None:
    """Runs take, renew and release the lock or die at any moment, also between the read and the write of another run."""
    kv, now = Kv(), NOW
    has: dict[int, tuple[int, int]] = {}  # run → version and expiry time of the lock that it holds
    dead: set[int] = set()

    def act(number: int, deed: str) -> None:
        if number in dead:
            return
        if deed == "release":
            lock.release(kv.server, RUNS[number])
            has.pop(number, None)
            return
        kept = has.get(number, (0, 0))[0] if deed == "renew" else 0
        try:
            outcome = take(kv, RUNS[number], now, kept=kept, ended=lambda process: process.pid in dead)
        except LockedError:
            has.pop(number, None)  # the run stops
            return
        has[number] = (outcome.version, outcome.until)

    for number, deed, passes, between in steps:
        now += passes
        if deed == "die":
            dead.add(number)
        else:
            kv.before_write = [lambda each=each: act(*each) for each in between]  # type: ignore[misc]
            act(number, deed)
        having = [each for each, (_, until) in has.items() if each not in dead and until > now]
        assert len(having) <= 1


# --- the controller's processes -------------------------------------------------------------------------------------------

PLAY = ("/venv/bin/python3.11", "/venv/bin/ansible-playbook", "-i", "inventories/lab", "egi.secrets.operate.drain_site")


def processes(*entries: tuple[int, int, tuple[str, ...]]) -> Callable[[int], ProcEntry | None]:
    table = {pid: ProcEntry(parent, 1, arguments) for pid, parent, arguments in entries}
    return table.get


def test_the_outermost_fork_of_ansible_playbook_is_found() -> None:
    look = processes(
        (1, 0, ("init",)), (5, 1, ("bash",)), (6, 5, PLAY), (7, 6, PLAY), (8, 7, ("sh", "-c", "…")), (9, 8, ("python3",))
    )
    assert lock_owner.playbook_process(9, look) == 6


def test_without_ansible_playbook_the_parent_is_found() -> None:
    assert lock_owner.playbook_process(9, processes((5, 1, ("pytest",)), (9, 5, ("python3",)), (1, 0, ("init",)))) == 5


@pytest.mark.parametrize(
    ("arguments", "playbook"),
    [
        (PLAY, "egi.secrets.operate.drain_site"),
        (("ansible-playbook", "-i", "hosts.yml", "/srv/x/playbooks/site.yml", "-e", "@secret.yml"), "egi.secrets.site"),
        (("ansible-playbook", "-i", "hosts.yml", "/srv/mine.yml", "-e", "password=x"), "mine.yml"),
        (("ansible-playbook", "-i", "hosts.yml", "playbooks/operate/drain_site.yml"), "egi.secrets.operate.drain_site"),
        (("ansible-console",), "an unknown playbook"),
    ],
)
def test_the_playbook_name_is_extracted_from_the_command_line(arguments: tuple[str, ...], playbook: str) -> None:
    assert lock_owner.playbook_of(arguments) == playbook


def test_a_process_has_ended_if_its_pid_is_unused_or_reused() -> None:
    mine = lock_owner.current()[0]
    assert not lock_owner.ended(mine)
    assert lock_owner.ended(replace(mine, started=mine.started + 1))
    assert lock_owner.ended(replace(mine, pid=2**22 + 1))
    assert not lock_owner.ended(replace(mine, pid=2**22 + 1, boot="another's"))
    assert lock_owner.ended(mine, lambda _pid: ProcEntry(1, mine.started, (), zombie=True))
    # /proc may hide the processes of other users.
    assert not lock_owner.ended(replace(mine, pid=os.getpid()), lambda _pid: None)
