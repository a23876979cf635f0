"""The kill test runner, with a shell script or a small playbook in place of the lab.

A chain kills a playbook after each change in turn. A single kill interrupts it only once.
"""

import itertools
import json
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from testkit.kills import report, runner
from testkit.kills.killer import Halfway, NthChange, follow
from testkit.kills.plan import verdicts
from testkit.kills.report import Verdict
from testkit.kills.runner import Remedy, Step, Walk, Walker
from testkit.lab.hosts import Lab
from testkit.lab.secrets_left import Secret

# `always` reports a change in each run, `once` only if its file is missing. After each event, the script waits for a line on
# stdin, so that it cannot start the next task before the kill arrives, even on a busy machine.
SHELL = r"""
changed=0
event() { printf 'event: {"name": "%s", "module": "%s", "host": "%s"}\n' "$1" "${2:-copy}" "$3"; read -r _; }
change() { changed=$((changed + 1)); event "$1" "$2" "${3:-n1}"; }
always() { event "$1" "$2"; change "$@"; }
once() { event "$1" "$2"; [ -e "$1$3" ] || { touch "$1$3"; change "$@"; }; }
eval "$1"
echo "n1 : ok=9 changed=$changed unreachable=0 failed=0"
"""
ABC = "once a; once b; once c"
PLAYBOOK = """
- hosts: one,two
  connection: local
  gather_facts: false
  vars: {ansible_python_interpreter: "{{ ansible_playbook_python }}", second: shares, work: "{{ playbook_dir }}/work"}
  tasks:
    - name: Take a snapshot
      ansible.builtin.debug: {msg: in each run that has work to do}
      changed_when: true
      run_once: true
      when: (work ~ '/shares') is not exists
    - name: gate-1
      ansible.builtin.debug: {msg: waits for the test}
      until: (work ~ '/gate-1') is exists
      retries: 3000
      delay: 0.1
    - name: "Write {{ second }}"
      ansible.builtin.command: {argv: [mkdir, "{{ work }}/shares"], creates: "{{ work }}/shares"}
      run_once: true
      no_log: true
    - name: gate-2
      ansible.builtin.debug: {msg: waits for the test}
      until: (work ~ '/gate-2') is exists
      retries: 3000
      delay: 0.1
"""


class ShellLab:
    """A lab whose playbooks are shell commands, and whose state is a directory."""

    nodes = ("n1", "n2", "n3")

    def __init__(self, state: Path) -> None:
        self.state = state
        self.runs: list[tuple[str, str]] = []
        self.resets = 0

    def start(self, playbook: str, *_: str, operator: str, jwt: str, **__: Any) -> subprocess.Popen[str]:
        self.runs.append((operator, jwt))
        command = ["sh", "-c", SHELL, "sh", playbook]
        return subprocess.Popen(command, cwd=self.state, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def active(self) -> str:
        return "n3"

    def api(self, *_: str) -> SimpleNamespace:
        return SimpleNamespace(status=200)

    def reset(self) -> Sequence[str]:
        self.resets += 1
        shutil.rmtree(self.state, ignore_errors=True)
        self.state.mkdir()
        return ("-e", "x=1")


def in_step(process: subprocess.Popen[str], delay: Any) -> Any:
    """Read the events of a script. After each event that triggers no kill, send it a newline so that it continues."""

    def answer(event: Any) -> float | None:
        seconds = delay(event)
        if seconds is None and process.stdin:
            process.stdin.write("\n")
            process.stdin.flush()
        return seconds

    return follow(process, answer)


@pytest.fixture
def lab(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> ShellLab:
    """A mock lab that reports a leaked secret if a file named `leak` exists."""
    tokens = itertools.count()
    monkeypatch.setattr(runner, "Checkin", lambda _: SimpleNamespace(token=lambda _: f"token-{next(tokens)}"))
    monkeypatch.setattr(runner, "lab_secrets", lambda *_: [])
    monkeypatch.setattr(runner, "find_leaks", lambda lab, *_: ["a leak"] if (lab.state / "leak").exists() else [])
    monkeypatch.setattr(runner, "empty_audit_logs", lambda *_: None)
    monkeypatch.setattr(runner, "follow", in_step)
    return ShellLab(tmp_path / "state")


def make_walker(lab: Any, *steps: str | Step, **more: Any) -> Walker:
    made = tuple(Step(step) if isinstance(step, str) else step for step in steps)
    return Walker(lab, replace(Walk("made-up", made, lambda _: lab.reset(), lambda *_: []), **more))


def tasks(verdict: Verdict) -> list[str]:
    return [kill.task for kill in verdict.kills]


# --- chains --------------------------------------------------------------------------------------------------------------


@pytest.mark.long
@pytest.mark.slow
def test_a_kill_chain_interrupts_a_real_playbook_after_each_change(
    lab: ShellLab, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def with_gates(process: subprocess.Popen[str], delay: Any) -> Any:
        """Unblock each `gate-*` task when the run reaches it, so that the playbook cannot run ahead of a kill."""

        def answer(event: Any) -> Any:
            if event.name.startswith("gate-"):
                (tmp_path / "work" / event.name).touch()
            return delay(event)

        return follow(process, answer)

    monkeypatch.setattr(runner, "follow", with_gates)
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "hosts.yml").write_text("all: {hosts: {one: , two: }}")
    (tmp_path / "work").mkdir()
    real = Lab()
    real.inventory, real.state = tmp_path / "hosts.yml", tmp_path
    verdict = make_walker(real, str(tmp_path / "play.yml"), reset=lambda _: ()).chain()
    assert verdict.problems == []
    assert [(kill.task, kill.module, kill.host) for kill in verdict.kills] == [
        ("Take a snapshot", "debug", "one"),
        ("Write shares", "command", "one"),
    ]


def test_a_kill_chain_interrupts_each_task_once_and_resets_the_lab_once(lab: ShellLab) -> None:
    verdict = make_walker(lab, f"[ -e c ] || always snapshot; {ABC}").chain()
    assert (tasks(verdict), verdict.problems, lab.resets) == (["snapshot", "a", "b", "c"], [], 1)
    assert len(lab.runs) == 5  # the run after the last kill changes nothing, so no further one is needed


def test_a_killed_run_is_repeated_by_the_same_operator_with_a_new_token(lab: ShellLab) -> None:
    verdict = make_walker(lab, "once unseal '' n1", Step("once unseal '' n2", ("bob",))).chain()
    assert [(kill.step, kill.task) for kill in verdict.kills] == [(1, "unseal"), (2, "unseal")]
    assert lab.runs == [("alice", "token-0"), ("alice", "token-1"), ("bob", "token-2"), ("bob", "token-3")]


def test_a_task_for_each_node_is_killed_on_a_standby_and_on_the_active_node(lab: ShellLab) -> None:
    verdict = make_walker(lab, "for n in n1 n2 n3; do once restart '' $n; done", again_on_active=True).chain()
    assert [kill.host for kill in verdict.kills] == ["n1", "n3"]


def test_tasks_of_installer_modules_are_not_killed(lab: ShellLab) -> None:
    assert tasks(make_walker(lab, "once a user; once b").chain()) == ["b"]


@pytest.mark.parametrize(
    ("steps", "more", "problem"),
    [
        (["true"], {}, "step 1 was never killed"),
        ([ABC, ABC], {}, "step 2 was never killed"),
        ([ABC], {"fewest": 4}, "too few kills: 3"),
        ([ABC], {"must_kill": ("copy", "rekey")}, "no task of the module rekey"),
        (["always a"], {}, "still changes something"),
        (["always $$"], {}, "does not end"),
        (["[ -e a ] && echo it is stuck && exit 2; once a"], {}, "after 'a' on n1\nit is stuck"),
        (["[ -e b ] && exit 2; always a; touch b"], {}, "a further run failed"),
        (["touch leak; once a; rm leak"], {}, "a leak, right after the kill: step 1, after 'a'"),
        (["once a; touch leak"], {}, "a leak, at the end"),
        ([ABC], {"check": lambda _, given: [f"not whole with {given[-1]}"]}, "not whole with x=1"),
    ],
)
def test_a_failing_chain_reports_its_problem(lab: ShellLab, steps: list[str], more: dict[str, Any], problem: str) -> None:
    assert problem in make_walker(lab, *steps, **more).chain().problems[0]


def test_the_load_runs_during_all_runs_and_its_history_is_checked(lab: ShellLab, monkeypatch: pytest.MonkeyPatch) -> None:
    class Load:
        def __init__(self, *_: object, **__: object) -> None:
            self.runs: list[int] = []

        def __enter__(self) -> Load:
            self.runs.append(len(lab.runs))
            return self

        def __exit__(self, *_: object) -> None:
            self.runs.append(len(lab.runs))

        def assert_sound(self, _: float) -> None:
            raise AssertionError(f"a write was lost in the runs {self.runs}")

    monkeypatch.setattr(runner, "Load", Load)
    assert make_walker(lab, ABC, load=3).chain().problems == ["history: a write was lost in the runs [0, 4]"]


def test_the_final_search_for_secrets_covers_all_runs_and_replaced_secrets(
    lab: ShellLab, monkeypatch: pytest.MonkeyPatch
) -> None:
    shares, clock = iter(["old", "old", "new", "newer"]), itertools.count()
    asked: list[tuple[list[str], float]] = []

    def left(_: object, secrets: list[Secret], since: float, __: object) -> list[str]:
        asked.append(([secret.value for secret in secrets], since))
        return []

    monkeypatch.setattr(runner, "lab_secrets", lambda *_: [Secret("share 0", next(shares))])
    monkeypatch.setattr(runner, "now", lambda: next(clock))
    monkeypatch.setattr(runner, "find_leaks", left)
    make_walker(lab, "once a; once b").chain()
    assert asked == [(["old"], 0), (["old", "new"], 1), (["old", "new", "newer"], 0)]


# --- single kills --------------------------------------------------------------------------------------------------------

LOSES_A_RESPONSE = "[ -e lost ] && echo empty it && exit 2; [ -e seen ] || touch seen lost; once a initialise; rm -f lost"
REMEDY = Remedy("initialise", "empty it", lambda lab: (lab.state / "lost").unlink())


def test_a_single_kill_does_not_interrupt_later_runs(lab: ShellLab) -> None:
    verdict = make_walker(lab, ABC).single("x", NthChange(2))
    assert (tasks(verdict), verdict.runs, verdict.problems, len(lab.runs)) == (["b"], 1, [], 3)


def test_a_manual_repair_is_allowed_after_a_kill_in_the_middle_of_its_task(lab: ShellLab) -> None:
    verdict = make_walker(lab, LOSES_A_RESPONSE, remedy=REMEDY).single("x", Halfway("a", 1, 0))
    assert (verdict.remedy, verdict.problems) == ("empty it", [])


@pytest.mark.parametrize("remedy", [replace(REMEDY, module="unseal"), replace(REMEDY, do=lambda _: None)])
def test_a_manual_repair_is_allowed_only_once_and_only_for_its_task(lab: ShellLab, remedy: Remedy) -> None:
    assert "empty it" in make_walker(lab, LOSES_A_RESPONSE, remedy=remedy).single("x", Halfway("a", 1, 0)).problems[0]


def test_no_manual_repair_is_allowed_in_a_kill_chain(lab: ShellLab) -> None:
    assert "empty it" in make_walker(lab, LOSES_A_RESPONSE, remedy=REMEDY).chain().problems[0]


def test_all_operators_run_again_after_a_kill_in_the_middle_of_a_task(lab: ShellLab) -> None:
    make_walker(lab, "once a", Step("once b", ("bob",))).single("x", Halfway("b", 1, 0))
    assert [operator for operator, _ in lab.runs] == ["alice", "bob", "bob", "alice", "bob"]


# --- kill points ---------------------------------------------------------------------------------------------------------


def planned(lab: ShellLab, script: str, **environment: str) -> list[str]:
    """Return the killed tasks for each test result. `~` marks a mid-task kill, and `!` a result with problems."""
    return [
        "".join(kill.task + "~" * (not kill.host) for kill in verdict.kills) + "!" * bool(verdict.problems)
        for verdict in verdicts(make_walker(lab, script), environment)
    ]


def test_the_printed_seed_gives_the_same_single_kills(lab: ShellLab, capsys: pytest.CaptureFixture[str]) -> None:
    script = f"{ABC}; once d; once e; once f"
    chain, *single = planned(lab, script, KILLS_SINGLE="2")
    seed = capsys.readouterr().out.partition("KILLS_SEED=")[2].split()[0]
    assert (chain, len(set(single) & set("bcdef"))) == ("abcdef", 2)
    assert planned(lab, script, KILLS_SEED=seed, KILLS_SINGLE="2") == [chain, *single]


def test_different_seeds_select_different_kill_points(lab: ShellLab) -> None:
    assert {planned(lab, ABC, KILLS_SEED=str(seed), KILLS_SINGLE="1")[1] for seed in range(4)} == {"b", "c"}


def test_single_kills_skip_tasks_that_run_only_after_an_earlier_kill(lab: ShellLab) -> None:
    repairs = "if [ -e a ] && [ ! -e b ]; then once x; once y; fi; once a; once b"
    assert planned(lab, repairs, KILLS_SEED="1", KILLS_SINGLE="3")[1:] in (["", "b"], ["b", ""])


@pytest.mark.parametrize(
    ("script", "environment", "expected"),
    [
        (ABC, {"KILLS_SINGLE": "all"}, ["abc", "a", "a~", "b", "b~", "c", "c~", ""]),
        (ABC, {}, ["abc"]),
        (ABC, {"KILLS_AT": "2"}, ["b", "b~"]),
        (ABC, {"KILLS_AT": "4"}, ["", "!"]),
        ("once a", {"KILLS_SINGLE": "2"}, ["a", "!"]),
        (f"{ABC}; exit 2", {"KILLS_SINGLE": "2"}, ["abc!"]),
    ],
)
def test_environment_variables_select_the_kill_points(
    lab: ShellLab, script: str, environment: dict[str, str], expected: list[str]
) -> None:
    assert planned(lab, script, **environment) == expected


def test_a_wrong_number_of_single_kills_is_refused_before_any_run(lab: ShellLab) -> None:
    with pytest.raises(ValueError, match="KILLS_SINGLE is 'many'"):
        planned(lab, ABC, KILLS_SINGLE="many")
    assert lab.runs == []


def test_the_kill_report_contains_only_results_added_since_it_was_cleared(
    lab: ShellLab, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(report, "ARTEFACTS", tmp_path)
    report.report("w", Verdict("old"))
    report.clear("w")
    report.report("w", make_walker(lab, "once a").chain())
    report.report("w", Verdict("single"))
    rows = json.loads((tmp_path / "kills-w.json").read_text())
    assert [(row["label"], [kill["task"] for kill in row["kills"]]) for row in rows] == [("chain", ["a"]), ("single", [])]


@pytest.mark.parametrize(("message", "passes"), [("already done", True), ("broken", False)])
def test_a_playbook_may_refuse_to_run_when_its_work_is_done(lab: Any, message: str, passes: bool) -> None:
    refuse = f"[ ! -e c ] || {{ echo {message}; echo 'n1 : ok=1 changed=0 unreachable=0 failed=1'; exit 2; }}"
    walk = Walk("recovery", (Step(f"{refuse}; {ABC}"),), lambda _: lab.reset(), lambda *_: [], refusal="already done")

    results = [Walker(lab, walk).chain(), Walker(lab, walk).single("first", NthChange(1))]

    assert [not each.problems for each in results] == [passes] * 2
