"""The real quota job runs for simulated weeks on three nodes. The server and its clocks are a model."""

import json
import os
import shutil
import tempfile
from collections import defaultdict
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.budgets import budgets, disks, stops, tally
from ansible_collections.egi.secrets.plugins.module_utils.budgets.api import QuotaApi
from ansible_collections.egi.secrets.plugins.module_utils.budgets.settings import MB, Limits
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings

HOUR, DAY = 3600, 86400
YEAR = 365 * DAY
NODES, PEOPLE, VOS = ("one", "two", "three"), ("ada", "ben", "cleo"), ("vos/a", "vos/b")
USER_QUOTA, VO, HOURLY, LARGEST = 2 * MB, 3 * MB, 4 * MB, 2**20
BIG = 900_000


class Request(NamedTuple):
    """A request that the server has accepted.

    `counts` is the size charged to the quota (see docs/budgets.md), excluding the length of the path.
    """

    person: str
    place: str
    counts: int
    when: float
    ttl: float
    seen: int  # term of the active node that counted it; -1 if not counted yet


class ClusterModel:
    """A model of the cluster. It also replaces the module `time` of the active node."""

    def __init__(self, home):
        self.home, self.now, self.wrong, self.active, self.term, self.checked = home, 0.0, 0, "one", 0, False
        self.secrets, self.requests, self.records = {}, [], {}
        self.groups = defaultdict(lambda: {"member_entity_ids": [], "metadata": {}})
        for node in NODES:
            (home / node / "budgets").mkdir(parents=True)

    def time(self):
        return 1.8e9 + self.now + self.wrong

    def monotonic(self):
        return self.now + 12_345 * (1 + NODES.index(self.active))

    def answer(self, method, path, body):
        name = path.rpartition("/")[2]
        if path.startswith("identity/group/"):
            if body:
                members = body["member_entity_ids"]
                self.groups[name] = body | {"member_entity_ids": members.split(",") if members else []}
            return self.groups[name]
        if path.startswith("operations/"):
            return self.records.setdefault(path, {}) if method == "GET" else self.records.__setitem__(path, body)
        if path == "identity/lookup/entity":
            person = body.get("id") or body["alias_name"]
            return {"id": person, "aliases": [{"name": person, "mount_accessor": "jwt"}]}
        return {"sys/auth": {"jwt/": {"accessor": "jwt"}}}.get(path, {"policy": name})

    def check(self):
        self.now += 1
        home, members = self.home / self.active, tuple(Member(name, "", "") for name in NODES)
        sizes = {"person": USER_QUOTA, "vo": VO, "hourly": HOURLY, "reserve": 0, "largest": LARGEST, "audit": 0}
        places = dict.fromkeys(("data_dir", "socket", "state", "metrics"), home) | {"audit_file": home / "audit.log"}
        limits = Limits(self.active, 15, exceptions={}, audit_days=1, **sizes, **places)
        assert budgets.run(Settings("", home, home, home, 1, 1, 1, 1, 1, members), limits) == 0
        self.checked = True

    def refuses(self, person, place):
        """Return whether the policies would refuse a request.

        tests/integration/budgets/test_limits.py tests the real ones.
        """

        def has(name):
            group = self.groups[name]
            return person in group["member_entity_ids"] and (place not in VOS or place[4:] in group["metadata"].values())

        if place == "wrapped":
            return has(stops.SUSPENDED)
        if place == "lockers":
            return has(stops.PAUSED_LOCKERS)
        return any(map(has, (stops.STOPPED_VOS, stops.PAUSED_VOS) if place in VOS else (stops.STOPPED, stops.PAUSED)))

    def log(self, person, operation, path, size=0, auth=(), **more):
        self.now += 0.01
        request = {"operation": operation, "path": path, "headers": {"content-length": [str(size)]}}
        entry = {"time": datetime.fromtimestamp(self.time(), UTC).isoformat(), "type": "response", "request": request}
        file = self.home / self.active / "audit.log"
        with file.open("a") as log:
            print(json.dumps(entry | {"auth": {"entity_id": person, **dict(auth)}} | more, separators=(",", ":")), file=log)
        os.utime(file, (self.time(),) * 2)

    def accepts(self, person, place, counts, ttl=0):
        if self.refuses(person, place) or self.refuses(person, "wrapped"):
            self.log(person, "update", "any", error="permission denied")
            return False
        self.requests.append(Request(person, place, 1000 + counts, self.now, ttl, self.term if self.checked else -1))
        return True

    def write(self, person, folder, name, size):
        folder = folder or f"users/{person}"
        if self.accepts(person, folder, min(LARGEST, 6 * size)):
            self.secrets[folder, name] = size
            self.log(person, "update", f"secrets/{folder}/{name}", size)

    def delete(self, person, folder, name):
        folder = folder or f"users/{person}"
        if not self.refuses(person, "wrapped") and self.secrets.pop((folder, name), None):
            self.log(person, "delete", f"secrets/{folder}/{name}")

    def fill_locker(self, person, size, ttl):
        if self.accepts(person, "lockers", size, ttl):
            locker = {"accessor": str(self.now), "token_policies": ["default"], "token_ttl": ttl}
            self.log(person, "update", "cubbyhole/job", size, locker)

    def wrap(self, person, folder, name, ttl):
        folder = folder or f"users/{person}"
        if (size := self.secrets.get((folder, name))) and self.accepts(person, "wrapped", size, ttl):
            self.log(person, "read", f"secrets/{folder}/{name}", response={"wrap_info": {"ttl": ttl}})

    def wait(self, seconds):
        self.check()
        self.now += seconds

    def change_active_node(self, node):
        self.active, self.term, self.checked = node, self.term + 1, False

    def set_clock(self, wrong):
        self.check()
        self.wrong = wrong

    def stored(self, folder):
        return sum(size for (each, _), size in self.secrets.items() if each == folder)

    def breaks_a_rule(self, person, place):
        """Return whether a user exceeds a limit of docs/budgets.md, counting all requests that were ever accepted."""

        def sent(to, seconds=None):
            own = [request for request in self.requests if (request.person, request.place) == (person, to)]
            return sum(each.counts + 500 for each in own if self.now - each.when <= (seconds or each.ttl))

        if place in ("lockers", "wrapped"):
            return sent(place, DAY) > USER_QUOTA or sent(place) > 3 * USER_QUOTA
        too_many = any(sent(to, HOUR) > HOURLY or sent(to, DAY) > 4 * HOURLY for to in (VOS if place in VOS else [place]))
        return too_many or self.stored(place) > (VO if place in VOS else USER_QUOTA)

    def must_be_stopped(self, person, place):
        """Return whether the requests that the active node has seen require a block.

        The node may forget a request one minute early for the hourly limit, and ten minutes early for the daily limit.
        """
        own = [
            request
            for request in self.requests
            if (request.person, request.place, request.seen) == (person, place, self.term)
        ]
        hour, day = (sum(each.counts for each in own if self.now - each.when < most) for most in (HOUR - 61, DAY - 601))
        if place == "lockers":
            return day > USER_QUOTA
        full = place.startswith("users/") and self.stored(place) > USER_QUOTA
        return place != "wrapped" and (full or hour > HOURLY or day > 4 * HOURLY)


def places():
    return [(person, place) for person in PEOPLE for place in (f"users/{person}", *VOS, "lockers", "wrapped")]


def simulated(stack):
    """Return a model in which the first node has run the job once."""
    world, patch = (
        ClusterModel(Path(stack.enter_context(tempfile.TemporaryDirectory()))),
        stack.enter_context(pytest.MonkeyPatch.context()),
    )

    class Server(QuotaApi):
        record, store = QuotaApi.entry, QuotaApi.store_entry  # their names in the job of release 1.2

        def leader(self):
            return {"is_self": True, "active_time": world.term}

        def ask(self, method, path, body=None):
            return world.answer(method, path, body)

        def secrets(self, patience=None):  # the job of release 1.2 passes no argument
            return ((f"secrets/{folder}/{name}", size) for (folder, name), size in world.secrets.items())

        def log_sizes(self):
            return False

    patch.setattr(budgets, "QuotaApi", Server)
    patch.setattr(os, "fsync", lambda _: None)
    for module in (budgets, disks, tally):
        patch.setattr(module, "time", world)
    world.check()
    return world


@pytest.fixture
def world():
    with ExitStack() as stack:
        yield simulated(stack)


def action(method, *choices):
    return st.tuples(st.just(method), *map(st.sampled_from, choices))


FOLDERS, SIZES, TTLS = ("", *VOS), (BIG, 175_000, 20), (30 * DAY, DAY, 60)
REQUESTS = st.one_of(
    action(ClusterModel.write, PEOPLE, FOLDERS, "wxyz", SIZES),
    action(ClusterModel.fill_locker, PEOPLE, SIZES, TTLS),
    action(ClusterModel.wrap, PEOPLE, FOLDERS, "wx", TTLS),
    action(ClusterModel.delete, PEOPLE, FOLDERS, "wxyz"),
)
EVENTS = st.one_of(
    action(ClusterModel.wait, (0, 600, HOUR, 9 * HOUR, DAY)),
    action(ClusterModel.change_active_node, NODES),
    action(ClusterModel.set_clock, (0, YEAR, -YEAR)),
)
ROUNDS = st.lists(
    st.tuples(st.lists(st.tuples(REQUESTS, st.integers(1, 6)), min_size=1, max_size=6), EVENTS), min_size=4, max_size=10
)


@pytest.mark.parametrize("examples", [15, pytest.param(300, marks=pytest.mark.long)])
def test_users_within_their_limits_are_not_blocked_and_deleting_data_unblocks(examples):
    @settings(max_examples=examples)
    @given(ROUNDS)
    def play(rounds):
        with ExitStack() as stack:
            world = simulated(stack)
            for requests, (event, value) in rounds:
                for (method, *arguments), times in requests:
                    for _ in range(times):
                        method(world, *arguments)
                world.check()
                assert [each for each in places() if world.refuses(*each) and not world.breaks_a_rule(*each)] == []
                assert [each for each in places() if world.must_be_stopped(*each) and not world.refuses(*each)] == []
                event(world, value)

            world.wait(DAY)
            world.check()
            for folder, name in list(world.secrets):
                for person in PEOPLE if folder in VOS else [folder.removeprefix("users/")]:
                    world.delete(person, folder, name)
            world.check()
            # Only data with a long TTL can still cause a block.
            for person, place in (each for each in places() if world.refuses(*each)):
                assert world.breaks_a_rule(person, place if place == "lockers" else "wrapped")
            world.wait(30 * DAY)
            for folder, name in list(world.secrets):
                world.check()
                world.delete(folder.removeprefix("users/"), folder, name)
            world.check()
            assert [each for each in places() if world.refuses(*each)] == []

    play()


@pytest.mark.parametrize("place", ["lockers", "wrapped"])
def test_storage_per_user_stays_bounded_although_the_active_node_changes_each_day(world, place):
    world.write("ada", "", "x", BIG)
    most = 0
    for day in range(40):
        world.change_active_node(NODES[day % 3])
        for _ in range(3):
            world.check()
            world.fill_locker("ada", BIG, 32 * DAY) if place == "lockers" else world.wrap("ada", "", "x", 32 * DAY)
        most = max(most, sum(request.counts for request in world.requests if request.when + request.ttl > world.now))
        for _ in range(2):
            world.wait(DAY / 2 + HOUR)
        world.check()
    assert 3 * USER_QUOTA < most < 3 * USER_QUOTA + 2 * BIG


def test_writes_made_while_the_clock_was_ahead_count_for_one_hour_only(world):
    world.set_clock(300 * DAY)
    for _ in range(4):
        world.write("ada", "", "x", BIG)
    world.set_clock(0)
    seen = [world.refuses("ada", "users/ada")]
    for seconds in (HOUR, 150 * DAY, 150 * DAY - HOUR):
        world.wait(seconds)
        # The new active node reads the audit log again.
        world.change_active_node("one") if seconds > HOUR else None
        world.check()
        seen.append(world.refuses("ada", "users/ada"))
    assert seen == [True, False, False, False]


@pytest.mark.parametrize("wrong", [YEAR, -YEAR])
def test_a_clock_jump_neither_ends_nor_extends_a_block(world, wrong):
    for _ in range(3):
        world.fill_locker("ada", BIG, DAY)
    world.set_clock(wrong)
    seen = []
    for seconds in (HOUR, DAY):
        world.wait(seconds)
        world.check()
        seen.append(world.refuses("ada", "lockers"))
    assert seen == [True, False]


def test_a_vo_over_its_quota_blocks_no_other_folder(world):
    for name in range(17):
        world.write("ada", "vos/a", name, 175_000)
    world.check()
    assert [place for person, place in places() if world.refuses(person, place)] == ["vos/a"]


@pytest.mark.parametrize(("size", "suspended"), [(20, False), (BIG, True)])
def test_reads_are_refused_only_after_an_estimated_size_was_confirmed(world, size, suspended):
    world.secrets["users/ada", "x"] = size
    world.log("ada", "update", "secrets/users/ada/x", size="")  # without Content-Length
    seen = []
    for _ in range(2):
        for _ in range(3):
            world.wrap("ada", "", "x", DAY)
        world.check()
        seen.append(world.refuses("ada", "wrapped"))
    assert seen == [False, suspended]
    assert world.refuses("ada", "users/ada"), "another write would make the size unknown again"


@pytest.mark.parametrize(("length", "suspended"), [(10, False), (30_000, True)])
def test_a_wrapped_list_counts_the_names_in_its_folder(world, length, suspended):
    world.write("ada", "", "x" * length, 20)
    for times in (1, 100):
        for _ in range(times):
            world.log("ada", "list", "secrets/users/ada/", response={"wrap_info": {"ttl": 60}})
        world.check()
    assert [place for person, place in places() if world.refuses(person, place)] == ["wrapped"] * suspended


def exceed_limits_with_long_ttls(world):
    """Exceed three limits until the TTLs end: Ada and Ben with wrapped responses of estimated size, Cleo with lockers."""
    world.log("ada", "update", "secrets/users/ada/x", size="")
    for _ in range(20):
        for person, path in (("ada", "secrets/users/ada/x"), ("ben", "cubbyhole/x")):
            world.log(person, "read", path, response={"wrap_info": {"ttl": 30 * DAY}})
        world.fill_locker("cleo", BIG, 30 * DAY)
    world.check()


def refused(world):
    return [each for each in places() if world.refuses(*each)]


LASTING = [("ada", "users/ada"), ("ben", "lockers"), ("cleo", "lockers")]


def test_the_next_active_node_counts_estimated_sizes_until_their_ttls_expire(world):
    exceed_limits_with_long_ttls(world)
    world.change_active_node("two")
    seen = []
    for days in (2, 29):
        world.wait(days * DAY)
        world.check()
        seen.append(refused(world))
    assert seen == [LASTING, []]


@pytest.mark.parametrize("source", ["database", "cluster"])
@pytest.mark.parametrize(
    ("commit", "expected"),
    [("cd0d1bbc", [("ada", "wrapped"), ("ben", "wrapped"), ("cleo", "lockers")]), ("74e14aeb", LASTING)],
)
def test_usage_counts_stored_by_earlier_releases_are_still_enforced(world, commit, expected, source):
    sample = Path(__file__).parents[3] / "samples" / commit / "budgets"
    world.wait(2 * DAY)
    if source == "database":
        for name in ("tally.db", "report.json"):
            shutil.copyfile(sample / name, world.home / "one/budgets" / name)
    else:
        world.records = {path: {"data": data} for path, data in json.loads((sample / "operations.json").read_text()).items()}
        world.change_active_node("two")

    world.check()

    assert refused(world) == expected
