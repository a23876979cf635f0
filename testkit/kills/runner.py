"""Run a kill test (a "walk"): start playbooks, kill them, run them again, and check the result.

Each run starts on the same controller as the killed one, so it takes over that run's lock at once.
"""

import json
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass

from testkit.kills.killer import EVENT_CALLBACK, NewTask, TaskEvent, Trigger, follow
from testkit.kills.report import Kill, Verdict
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab, Run
from testkit.lab.load import Load
from testkit.lab.secrets_left import Secret, empty_audit_logs, find_leaks, lab_secrets, now
from testkit.paths import ROOT
from testkit.waiting import wait_for

# Writes per second of each program. With 10, the load alone takes one core, which the playbooks need.
RATE = 2
# Limits `Walker.chain`, which would loop forever if a task had a different name in each run.
MOST_KILLS = 40
# These modules are not killed, because an installed package or a created account leaves no half-finished work.
INSTALLERS = ("packages", "apt", "user")


@dataclass(frozen=True)
class Step:
    """A run of an operator. If it is killed, the same operator repeats it.

    Attributes:
        playbook: a path below playbooks/.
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
    """A manual step that is allowed once, and only after a kill in the middle of a task, which can lose a response.

    Attributes:
        module: the module of that task.
        message: a part of the error message with which the next run asks for this step.
        do: the manual step.
    """

    module: str
    message: str
    do: Callable[[Lab], object]


@dataclass(frozen=True)
class Walk:
    """The kill test of one procedure: the playbook runs to kill, and the checks afterwards.

    Attributes:
        name: the name in KILLS and in the report.
        steps: runs that bring the lab from its state after `reset` to one where nothing is left to do.
        reset: brings the lab to the initial state, and returns arguments for all steps.
        check: returns problems found at the end. Its arguments are the lab and the arguments of all steps.
        fewest: the minimum number of kills for `Walker.chain` to pass.
        must_kill: `Walker.chain` fails unless it has killed a task of each of these modules.
        spared: modules whose tasks are never killed.
        again_on_active: a chain kills a task once on a standby, and once on the node that was active at the beginning.
        remedy: a manual step that a killed run can make necessary.
        load: number of nodes that users work with during the runs.
        longest_down: longest time in seconds without an acknowledged write at a node. None: no limit.
        refusal: a part of the message with which the playbook refuses to run when its work is done. Empty: it succeeds.
    """

    name: str
    steps: tuple[Step, ...]
    reset: Callable[[Lab], Sequence[str]]
    check: Callable[[Lab, Sequence[str]], list[str]]
    fewest: int = 1
    must_kill: tuple[str, ...] = ()
    spared: tuple[str, ...] = INSTALLERS
    again_on_active: bool = False
    remedy: Remedy | None = None
    load: int = 0
    longest_down: float | None = 90
    refusal: str = ""


class Walker:
    """Runs a kill test on a lab. `chain` and `single` both reset the lab first."""

    def __init__(self, lab: Lab, walk: Walk) -> None:
        self.lab = lab
        self.walk = walk
        self._given: Sequence[str] = ()
        self._tokens: list[str] = []
        self._secrets: list[Secret] = []
        self._searched = 0.0

    def chain(self) -> Verdict:
        """Kill the playbook the first time that each task reports a change, and rerun it, until it completes."""
        verdict = self._walk("chain", lambda: NewTask(self.lab.active() if self.walk.again_on_active else ""), once=False)
        if not verdict.problems:
            verdict.problems += self._coverage_problems(verdict.kills)
        return verdict

    def single(self, label: str, trigger: Trigger) -> Verdict:
        """Kill one run when the trigger fires. If the playbooks finish before that, the result lists no kills."""
        return self._walk(label, lambda: trigger, once=True)

    def run(self, step: Step) -> Run:
        """Run a step, which must succeed."""
        run, _ = self._follow(step)
        assert run.returncode == 0, f"{step.playbook} failed before any kill:\n{run.output[-6000:]}"
        return run

    def _walk(self, label: str, trigger: Callable[[], Trigger], *, once: bool) -> Verdict:
        verdict, began, since = Verdict(label), time.monotonic(), now()
        self._tokens, self._searched = [], since
        self._given = self.walk.reset(self.lab)
        self._secrets = lab_secrets(self.lab)
        with ExitStack() as stack:
            load = stack.enter_context(self._load()) if self.walk.load else None
            finished = self._steps(verdict, trigger(), once=once)
        # Scan the whole period again: a share may have leaked before the scanner knew it from the unseal bundle.
        verdict.problems += [f"{each}, at the end" for each in self._search(since)]
        if finished:
            verdict.problems += self._history(load) + self.walk.check(self.lab, self._given)
        verdict.seconds = round(time.monotonic() - began)
        return verdict

    def _steps(self, verdict: Verdict, trigger: Trigger, *, once: bool) -> bool:
        """Repeat each step until a run of it is not killed. Return whether all of them have succeeded."""
        todo = list(enumerate(self.walk.steps, 1))
        while todo:
            number, step = todo[0]
            run, event = self._follow(step, None if once and verdict.kills else trigger, number)
            if event:
                self._killed(verdict, Kill(number, event.name, event.module, event.host))
                if len(verdict.kills) > MOST_KILLS:
                    verdict.problems.append(f"the chain does not end after {MOST_KILLS} kills")
                    return False
                if not event.host and len(self.walk.steps) > 1:
                    # If a response was lost, the shares of the earlier operators may be needed again.
                    todo += enumerate(self.walk.steps, 1)
            elif run.returncode == 0 or (verdict.kills and self._is_refused(run)):
                verdict.runs += bool(verdict.kills)
                todo.pop(0)
            elif not self._apply_remedy(verdict, run):
                last = verdict.kills[-1] if verdict.kills else "none"
                verdict.problems.append(f"step {number} failed. Last kill: {last}\n{run.output[-3000:]}")
                return False
        again = self._follow(step)[0] if run.recap("changed") else run
        if again.returncode != 0 and not self._is_refused(again):
            verdict.problems.append(f"a further run failed:\n{again.output[-3000:]}")
        elif again.recap("changed"):
            verdict.problems.append(f"a further run still changes something: {again.changes}")
        return True

    def _is_refused(self, run: Run) -> bool:
        return bool(self.walk.refusal) and self.walk.refusal in run.text

    def _killed(self, verdict: Verdict, kill: Kill) -> None:
        print(f"{self.walk.name}, {verdict.label}: killed {kill}", flush=True)
        verdict.kills.append(kill)
        verdict.runs = 0
        verdict.problems += [f"{each}, right after the kill: {kill}" for each in self._search(self._searched)]

    def _apply_remedy(self, verdict: Verdict, run: Run) -> bool:
        """Carry out the manual step that a failed run asks for, if it is allowed. Return whether it was."""
        remedy = self.walk.remedy
        interrupted = [kill.module for kill in verdict.kills if not kill.host]
        if not remedy or verdict.remedy or remedy.module not in interrupted or remedy.message not in run.text:
            return False
        remedy.do(self.lab)
        verdict.remedy = remedy.message
        return True

    def _coverage_problems(self, kills: Sequence[Kill]) -> list[str]:
        steps, modules = {kill.step for kill in kills}, {kill.module for kill in kills}
        problems = [
            f"step {number} was never killed" for number in range(1, len(self.walk.steps) + 1) if number not in steps
        ]
        problems += [f"no task of the module {module} was killed" for module in self.walk.must_kill if module not in modules]
        if len(kills) < self.walk.fewest:
            problems.append(f"too few kills: {len(kills)}, expected at least {self.walk.fewest}")
        return problems

    def _follow(self, step: Step, trigger: Trigger | None = None, number: int = 0) -> tuple[Run, TaskEvent | None]:
        """Run a step with a new access token, because a chain can last longer than one token."""
        operator = step.operators[0]
        self._tokens.append(Checkin(self.lab).token(operator))
        homes = {"vault_cluster_gnupg_homes": [str(self.lab.state / "gpg" / name) for name in step.operators]}
        also = [str(ROOT / "playbooks" / playbook) for playbook in step.also]
        arguments = [*also, "-e", json.dumps(homes), *step.arguments, *self._given]
        temporary = self.lab.state / "tmp"  # the search reports even unknown tokens in this directory
        temporary.mkdir(parents=True, exist_ok=True)
        variables = {**EVENT_CALLBACK, "TMPDIR": str(temporary)}
        process = self.lab.start(step.playbook, *arguments, operator=operator, jwt=self._tokens[-1], variables=variables)
        return follow(
            process, lambda event: trigger(number, event) if trigger and event.module not in self.walk.spared else None
        )

    def _load(self) -> Load:
        """Wait until the expected number of nodes serve, and return a load on them. In some walks, one host is lost."""

        def serving() -> list[str]:
            return [node for node in self.lab.nodes if self.lab.api(node, "GET", "sys/health").status in (200, 429)]

        wait_for(lambda: len(serving()) == self.walk.load, 60, f"{self.walk.load} nodes to serve")
        return Load(self.lab, name=False, rate=RATE, nodes=serving())

    def _history(self, load: Load | None) -> list[str]:
        try:
            if load:
                load.assert_sound(self.walk.longest_down)
        except AssertionError as error:
            return [f"history: {error}"]
        return []

    def _search(self, since: float) -> list[str]:
        """Search for secrets. Replaced shares stay in the list, because they still open older snapshots."""
        self._secrets = list(dict.fromkeys([*self._secrets, *lab_secrets(self.lab, self._tokens)]))
        self._searched = now()
        found = find_leaks(self.lab, self._secrets, since, self.lab.nodes)
        if not found:
            empty_audit_logs(self.lab, self.lab.nodes)
        return found
