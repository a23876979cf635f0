"""Kill playbooks at each task that changes something, repeat them, and check the result."""

from __future__ import annotations

import hashlib
import json
import os
import random
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from shared.checkin import Checkin
from shared.killing import EVENT_CALLBACK, Killed, Point, Task, changing_tasks, kill_after_changes, kill_at, points, record
from shared.lab import PROJECT, Lab, Run, wait_for
from shared.load import Load
from shared.secrets_left import Secret, known, left, now
from shared.sign_in import SignInError

ARTEFACTS = PROJECT / "artefacts"
BUNDLE = "/etc/openbao/unseal-bundle.json"
AUTOPILOT = "sys/storage/raft/autopilot/state"
# Writes per second of each program. With 10, the load alone takes one core, which the playbooks need.
RATE = 2
# When one of these files changes, the tasks are recorded again.
RECORDED = ("playbooks", "roles", "plugins", "files", "inventories/lab", "molecule/shared")


@dataclass(frozen=True)
class Step:
    """A run of an operator.

    Attributes:
        playbook: below playbooks/.
        operators: whose keyrings are used. The first one logs in.
        arguments: further arguments of ansible-playbook.
        also: further playbooks of the same run.
    """

    playbook: str
    operators: tuple[str, ...] = ("alice",)
    arguments: tuple[str, ...] = ()
    also: tuple[str, ...] = ()


@dataclass(frozen=True)
class Remedy:
    """A manual step that a killed run can make necessary.

    Attributes:
        task: part of a task's name. Only a kill at this task may make the step necessary.
        sentence: part of the message of the next run.
        do: the manual step.
    """

    task: str
    sentence: str
    do: Callable[[Lab], object]


@dataclass(frozen=True)
class Walk:
    """A sequence of runs that is killed at each of its tasks.

    Attributes:
        name: of its report.
        steps: runs that bring the lab from its state after `reset` to one where nothing is left to do.
        reset: brings the lab to the first state, and returns arguments for all steps.
        check: returns problems found at the end. Its arguments are the lab and the arguments of all steps.
        remedies: manual steps that a killed run can make necessary.
        load: number of nodes that users work with during the runs.
        longest_down: longest time in s without an acknowledged write at a node. None: no limit.
        hosts: searched for secrets.
    """

    name: str
    steps: tuple[Step, ...]
    reset: Callable[[Lab], Sequence[str]]
    check: Callable[[Lab, Sequence[str]], list[str]] = lambda *_: []
    remedies: tuple[Remedy, ...] = ()
    load: int = 0
    longest_down: float | None = 90
    hosts: tuple[str, ...] = Lab.nodes


@dataclass(frozen=True)
class Place:
    """A point in one of the steps."""

    step: int
    point: Point

    def __str__(self) -> str:
        return f"run {self.step + 1}: {self.point}"


@dataclass
class Verdict:
    """Result of one kill.

    Attributes:
        place: where the run was killed.
        runs: number of runs after it until nothing was left to do. 0: that state was not reached.
        seconds: time from the kill to the end.
        changed: number of hosts that the task had changed.
        late: the task had ended before the kill.
        idle: the next run had nothing to do.
        remedy: message that made a manual step necessary.
        problems: sentences. Empty if the test passes.
    """

    place: str
    runs: int = 0
    seconds: float = 0.0
    changed: int | None = None
    late: bool = False
    idle: bool = False
    remedy: str = ""
    problems: list[str] = field(default_factory=list)


class Walker:
    """Kills the runs of a walk on a lab.

    Args:
        lab: the lab. It is reset for each kill.
        walk: the runs.
    """

    def __init__(self, lab: Lab, walk: Walk) -> None:
        self.lab = lab
        self.walk = walk
        self.given: Sequence[str] = ()
        self.tokens: list[str] = []
        self.secrets: list[Secret] = []

    # --- where to kill ------------------------------------------------------------------------------------------------

    def places(self) -> list[Place]:
        """Return where to kill. Records the tasks of a complete run if there is no current recording."""
        path = ARTEFACTS / f"kills-{self.walk.name}-recorded.json"
        digest = _digest()
        if path.exists() and (kept := json.loads(path.read_text()))["digest"] == digest:
            tasks = [[Task(**each) for each in step] for step in kept["tasks"]]
        else:
            tasks = self.record()
            ARTEFACTS.mkdir(exist_ok=True)
            path.write_text(
                json.dumps({"digest": digest, "tasks": [[asdict(each) for each in step] for step in tasks]}, indent=1)
            )
        return [Place(number, point) for number, step in enumerate(tasks) for point in points(step)]

    def record(self) -> list[list[Task]]:
        """Run all steps without a kill. Return the tasks of each that changed something."""
        self.given = self.walk.reset(self.lab)
        recorded = []
        for step in self.walk.steps:
            run, told = record(self.lab.start(*self._call(step), **self._operator(step), variables=EVENT_CALLBACK))
            assert run.returncode == 0, f"{step.playbook} failed without any kill:\n{run.output[-6000:]}"
            recorded.append(changing_tasks(told))
        assert any(recorded), f"Nothing changed in the walk {self.walk.name}: there is nothing to kill."
        return recorded

    # --- one kill ------------------------------------------------------------------------------------------------------

    def kill(self, place: Place) -> Verdict:
        """Reset the lab, kill a run at a place, repeat the runs, and check the result."""
        verdict = self._kill(str(place), place.step, lambda process: kill_at(process, place.point))
        # If the next run has nothing to do either, an earlier task had done everything.
        if place.point.kind == "after" and verdict.changed == 0 and not verdict.idle:
            verdict.problems.append(
                "the task changed nothing, and the recording says that it does: nothing was killed after it"
            )
        return verdict

    def kill_after(self, changes: int, step: int = 0) -> Verdict:
        """Do the same as `kill`, but after this number of changes. Needs no recording."""
        return self._kill(f"after change {changes}", step, lambda process: kill_after_changes(process, changes))

    def _kill(self, name: str, number: int, kill: Callable[[Any], Killed]) -> Verdict:
        verdict = Verdict(name)
        since = now()
        self.given = self.walk.reset(self.lab)
        for step in self.walk.steps[:number]:
            self.run(step)
        with ExitStack() as stack:
            self._remember_secrets()
            nodes = self._loaded() if self.walk.load else []
            load = stack.enter_context(Load(self.lab, name=False, rate=RATE, nodes=nodes)) if nodes else None
            step = self.walk.steps[number]
            killed = kill(self.lab.start(*self._call(step), **self._operator(step), variables=EVENT_CALLBACK))
            began = time.monotonic()
            verdict.changed, verdict.late = killed.landed, killed.late
            if killed.landed is None or killed.run.returncode >= 0:
                verdict.problems.append(f"the run ended with {killed.run.returncode} before the kill: {_tail(killed.run)}")
            verdict.problems += [f"{each}, right after the kill" for each in self._leaks(since)]
            self._converge(verdict, number)
            verdict.seconds = round(time.monotonic() - began, 1)
        if load is not None:
            try:
                load.assert_sound(self.walk.longest_down)
            except AssertionError as error:
                verdict.problems.append(f"history: {error}")
        verdict.problems += self._leaks(since)
        verdict.problems += self.walk.check(self.lab, self.given)
        return verdict

    def _converge(self, verdict: Verdict, number: int) -> None:
        """Repeat the steps from the killed one on, until another run changes nothing."""
        # At most one more run of each step: shares that were submitted before the kill may be needed again.
        todo = [*self.walk.steps[number:], *self.walk.steps]
        least = len(self.walk.steps) - number
        for count, step in enumerate(todo, 1):
            run = self._run(step)
            if run.returncode != 0 and self._mended(verdict, run):
                run = self._run(step)  # the same operator repeats the run
            if count == 1:
                verdict.idle = run.returncode == 0 and run.recap("changed") == 0
            if run.returncode != 0:
                verdict.problems.append(f"run {count} after the kill failed: {_tail(run)}")
            if count >= least:
                again = self._run(self.walk.steps[-1])
                if again.returncode == 0 and again.recap("changed") == 0:
                    verdict.runs = count
                    return
        verdict.problems.append(f"not converged after {len(todo)} runs: {_tail(again)}")

    def _mended(self, verdict: Verdict, run: Run) -> bool:
        """Carry out the manual step that a failed run asks for, at most once. Return whether there was one."""
        for remedy in self.walk.remedies:
            if remedy.sentence in run.text and remedy.task in verdict.place and not verdict.remedy:
                remedy.do(self.lab)
                verdict.remedy = remedy.sentence
                return True
        return False

    # -------------------------------------------------------------------------------------------------------------------

    def _call(self, step: Step) -> list[str]:
        also = [str(PROJECT / "playbooks" / playbook) for playbook in step.also]
        return [step.playbook, *also, "-e", _keyrings(self.lab, *step.operators), *step.arguments, *self.given]

    def _operator(self, step: Step) -> dict[str, Any]:
        """Return the operator of a step, with a new access token if the lab has a Check-in."""
        try:
            token = Checkin(self.lab).token(step.operators[0])
        except SignInError:
            token = ""
        self.tokens = [token, *self.tokens[:8]]
        return {"operator": step.operators[0], "jwt": token}

    def run(self, step: Step) -> Run:
        """Run a step, which must succeed."""
        run = self._run(step)
        assert run.returncode == 0, f"{step.playbook} failed before any kill:\n{run.output[-6000:]}"
        return run

    def _run(self, step: Step) -> Run:
        return self.lab.run(*self._call(step), **self._operator(step))

    def _loaded(self) -> list[str]:
        """Wait until the expected number of nodes serve, and return them."""
        wait_for(lambda: len(serving(self.lab)) == self.walk.load, 60, f"{self.walk.load} nodes to serve")
        return serving(self.lab)

    def _leaks(self, since: float) -> list[str]:
        self._remember_secrets()
        return left(self.lab, self.secrets, since, self.walk.hosts)

    def _remember_secrets(self) -> None:
        """Add the current secrets. Replaced shares stay in the list, because they still open older snapshots."""
        self.secrets = list(dict.fromkeys([*self.secrets, *known(self.lab, self.tokens)]))


# --- selection and report -----------------------------------------------------------------------------------------------


def sample(places: Sequence[Place], count: int, seed: int) -> list[Place]:
    """Return a random sample in the order of the walk. A task comes twice only if there are too few others."""
    rng = random.Random(seed)  # noqa: S311  # nothing secret
    shuffled = rng.sample(list(places), len(places))
    seen: dict[tuple[int, str], int] = {}
    ranked = []
    for place in shuffled:
        key = (place.step, place.point.name)
        seen[key] = seen.get(key, 0) + 1
        ranked.append((seen[key], place))
    chosen = {id(place) for _, place in sorted(ranked, key=lambda each: each[0])[:count]}
    return [place for place in places if id(place) in chosen]


def report(walk: str, verdict: Verdict) -> None:
    """Write a verdict to the walk's report. It replaces an earlier one for the same place."""
    path = ARTEFACTS / f"kills-{walk}.json"
    rows = [row for row in _rows(path) if row["place"] != verdict.place]
    ARTEFACTS.mkdir(exist_ok=True)
    path.write_text(json.dumps([*rows, asdict(verdict)], indent=1))


def none_in_the_middle(walk: str, places: Sequence[Place]) -> bool:
    """Return whether all reported kills in the middle of a task were late. False if there are none."""
    middle = {str(place) for place in places if place.point.kind == "middle"}
    late = [row["late"] for row in _rows(ARTEFACTS / f"kills-{walk}.json") if row["place"] in middle]
    return bool(late) and all(late)


def table(walk: str) -> str:
    """Return the walk's report as a table."""
    rows = _rows(ARTEFACTS / f"kills-{walk}.json")
    width = max([len(row["place"]) for row in rows], default=0)
    lines = [f"{'KILLED AT':<{width}}  CHANGED  RUNS  SECONDS  VERDICT"]
    for row in rows:
        said = (
            row["problems"][0][:160]
            if row["problems"]
            else f"well, after people mended it: {row['remedy']}"
            if row["remedy"]
            else "well"
        )
        changed = f"{'?' if row['changed'] is None else row['changed']}{', late' if row['late'] else ''}"
        lines.append(f"{row['place']:<{width}}  {changed:>7}  {row['runs']:>4}  {row['seconds']:>7.1f}  {said}")
    return "\n".join(lines)


def _rows(path: Path) -> list[dict[str, Any]]:
    return json.loads(path.read_text()) if path.exists() else []


def _tail(run: Run) -> str:
    """Return the last errors of a failed run in one line."""
    failed = [line for line in run.output.splitlines() if "fatal:" in line or "msg:" in line or line.startswith("[ERROR]")]
    return " ".join(" ".join(failed[-4:] or run.output.splitlines()[-12:]).split())[-900:]


def _digest() -> str:
    total = hashlib.sha256()
    for place in RECORDED:
        root = PROJECT / place
        for path in sorted(root.rglob("*")) if root.is_dir() else [root]:
            if path.is_file() and "__pycache__" not in path.parts:
                total.update(str(path.relative_to(PROJECT)).encode() + path.read_bytes())
    return total.hexdigest()


# --- the walks -----------------------------------------------------------------------------------------------------------


def bare(lab: Lab) -> Sequence[str]:
    """Remove everything that was installed on the nodes."""
    lab.wipe(hosts=True)
    return ()


def lost_answer(lab: Lab) -> None:
    """Empty the Raft directories, as docs/key-ceremony.md says if the answer of sys/init was lost."""
    for node in lab.nodes:
        lab.ssh(
            node,
            "systemctl stop openbao; rm -rf /var/lib/openbao/*; systemctl reset-failed openbao; systemctl start openbao",
        )


def serving(lab: Lab) -> list[str]:
    """Return the nodes that serve. In some walks, one host is lost at the beginning."""
    return [node for node in lab.nodes if lab.api(node, "GET", "sys/health").status in (200, 429)]


def serves(lab: Lab, _: Sequence[str] = ()) -> list[str]:
    """Return a problem unless one node is active and two are standbys."""
    status = {node: lab.api(node, "GET", "sys/health").status for node in lab.nodes}
    if sorted(status.values()) != [200, 429, 429]:
        return [f"not all nodes serve: {status}"]
    return []


def restore_service(lab: Lab) -> None:
    """Unseal the nodes. If that is not enough, deploy the service from the beginning."""
    if serves(lab):
        lab.run("operate/unseal.yml", "-e", _keyrings(lab, "alice", "bob"))
    if serves(lab):
        Walker(lab, CEREMONY).record()


def voters(lab: Lab) -> list[str]:
    """Return a problem unless the members of Raft are exactly the lab's nodes, all of them healthy voters."""
    token = lab.api(lab.active(), "POST", "auth/jwt/login", {"role": "operator", "jwt": Checkin(lab).token("alice")})
    login = str(token.body["auth"]["client_token"])
    found: dict[str, tuple[str, bool]] = {}

    def all_vote() -> bool:
        told = lab.api(lab.active(), "GET", AUTOPILOT, token=login)
        servers = told.body["data"]["servers"] if told.status == 200 else {}
        found.update({name: (each["status"], each["healthy"]) for name, each in servers.items()})
        return sorted(servers) == sorted(lab.nodes) and all(healthy for _, healthy in found.values())

    try:
        wait_for(all_vote, 60, "every member to be a healthy voter")
    except AssertionError:
        return [f"Raft's members are {found}"]
    finally:
        lab.api(lab.active(), "POST", "auth/token/revoke-self", {}, token=login)
    return [f"{name} does not vote" for name, (status, _) in found.items() if status not in ("leader", "voter")]


def upgraded(lab: Lab, given: Sequence[str]) -> list[str]:
    """Return the nodes that do not run with the new log level, or were not restarted after the change."""
    problems = serves(lab)
    wanted = json.loads(given[-1])["vault_server_log_level"]
    levels = {node: lab.ssh(node, "grep log_level /etc/openbao/openbao.hcl").strip() for node in lab.nodes}
    problems += [f"{node} has {level}, not {wanted}" for node, level in levels.items() if f'"{wanted}"' not in level]
    older = (
        'test "$(date +%s -d "$(systemctl show --timestamp=utc -p ExecMainStartTimestamp --value openbao)")" '
        "-ge $(stat -c %Y /etc/openbao/openbao.hcl) || echo older"
    )
    return problems + [f"{node} was not restarted after the change" for node in lab.nodes if lab.ssh(node, older)]


def replaced(lab: Lab, _: Sequence[str] = ()) -> list[str]:
    """Return problems with the nodes and the members of Raft."""
    return serves(lab) + voters(lab)


def other_level(lab: Lab) -> Sequence[str]:
    """Return a change of the log level. No generic names, because each run would wait for their TTLs."""
    restore_service(lab)
    level = "info" if "debug" in lab.ssh("vault-infn", "grep log_level /etc/openbao/openbao.hcl") else "debug"
    return ("-e", json.dumps({"vault_server_log_level": level, "endpoint_failover_names": []}))


def three_of_three(lab: Lab) -> Sequence[str]:
    """Set the threshold to three. The walk changes it to two."""
    restore_service(lab)
    if lab.bundle()["threshold"] != 3 or lab.bundle().get("pending"):
        Walker(lab, Walk("three-of-three", (ALL_THREE,), lambda _: ())).run(ALL_THREE)
    return ()


def one_set_of_keys(lab: Lab, _: Sequence[str] = ()) -> list[str]:
    """Return problems with the nodes, the threshold and the copies of the bundle."""
    bundle = lab.bundle()
    text = (lab.state / "unseal-bundle.json").read_text()
    problems = serves(lab)
    if (bundle["threshold"], bundle.get("pending"), bundle.get("previous")) != (2, None, None):
        problems.append(f"the rekey is not complete: {bundle['threshold']} of {len(bundle['shares'])} unseal")
    seal = lab.api(lab.active(), "GET", "sys/seal-status").body
    if (seal["t"], seal["n"]) != (bundle["threshold"], len(bundle["shares"])):
        problems.append(f"the server needs {seal['t']} of {seal['n']} shares, and the bundle has other numbers")
    return problems + [
        f"{node} has another bundle" for node in lab.nodes if lab.ssh(node, f"cat {BUNDLE}", check=False) != text
    ]


def lost_host(lab: Lab) -> Sequence[str]:
    """Replace a standby's host by one without any installation."""
    restore_service(lab)
    active = lab.active()
    lost = next(node for node in lab.nodes if node != active)
    lab.lose(lost)
    lab.install(lost)
    return ("-e", f"remove={lost}")


def _keyrings(lab: Lab, *operators: str) -> str:
    return json.dumps({"vault_cluster_gnupg_homes": [str(lab.state / "gpg" / name) for name in operators]})


CEREMONY = Walk(
    "site",
    (
        Step("deploy/vault.yml", also=("deploy/config.yml",)),
        Step("operate/unseal.yml", ("bob",)),
        Step("deploy/vault.yml", also=("deploy/config.yml",)),
    ),
    bare,
    serves,
    remedies=(Remedy("initialise a new cluster", "empty its Raft directory", lost_answer),),
)
UPGRADE = Walk(
    "upgrade-cluster",
    (Step("operate/upgrade-cluster.yml", ("alice", "bob")),),
    other_level,
    upgraded,
    load=3,
    longest_down=None,  # a node stays sealed until the next run, and the search for secrets comes before that
)
ALL_THREE = Step("operate/rekey.yml", ("alice", "bob", "carol"), ("-e", '{"vault_cluster_threshold": 3}'))
REKEY = Walk(
    "rekey",
    (Step("operate/rekey.yml"), Step("operate/rekey.yml", ("bob", "carol"))),
    three_of_three,
    one_set_of_keys,
    load=3,
)
REPLACE = Walk("replace-site", (Step("operate/replace-site.yml", ("alice", "bob")),), lost_host, replaced, load=2)
WALKS = {walk.name: walk for walk in (CEREMONY, UPGRADE, REKEY, REPLACE)}


def chosen(environment: str = "KILLS") -> list[Walk]:
    """Return the walks named in an environment variable, by default all."""
    names = os.environ.get(environment, "").split()
    return [WALKS[name] for name in names or WALKS]
