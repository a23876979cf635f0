"""The kill tests interrupt a playbook run at the requested task."""

import os
import subprocess
from functools import partial
from pathlib import Path

import pytest

from testkit.kills.killer import MARK, Halfway, NewTask, NthChange, TaskEvent, Trigger, follow, parse_event
from testkit.lab.hosts import Run
from testkit.waiting import wait_for

# Prints the same events as a playbook. Two tasks have the same name. The second has a child process, and takes $1 seconds.
PROGRAM = r"""
event() { printf 'event: {"name": "%s", "module": "copy", "host": "%s"}\n' "$1" "$2"; }
event Write; event Write one; event Write two
event Look; echo 'TASK [Look]'
sleep "$2" & echo $! > child; event Write; sleep "$1"; event Write two
event End; wait; echo ended
"""


def run(place: Path, trigger: Trigger, task: int = 0, end: int = 600) -> tuple[Run, TaskEvent | None]:
    command = ["sh", "-c", PROGRAM, "sh", str(task), str(end)]
    process = subprocess.Popen(command, cwd=place, text=True, stdout=subprocess.PIPE, start_new_session=True)
    return follow(process, partial(trigger, 1))


def is_running(pid: str) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def test_a_change_is_counted_per_task_execution_and_not_per_host(tmp_path: Path) -> None:
    killed, event = run(tmp_path, NthChange(2))
    assert (killed.returncode, killed.output, event) == (-9, "TASK [Look]\n", TaskEvent("Write", "copy", "two"))


def test_a_run_that_ends_before_the_nth_change_is_not_killed(tmp_path: Path) -> None:
    whole, event = run(tmp_path, NthChange(3), end=0)
    assert (whole.returncode, whole.output, event) == (0, "TASK [Look]\nended\n", None)


def test_a_task_is_killed_halfway_together_with_its_child_processes(tmp_path: Path) -> None:
    killed, event = run(tmp_path, Halfway("Write", 2, seconds=0.05), task=600)
    assert (killed.returncode, event) == (-9, TaskEvent("Write", "copy"))
    wait_for(lambda: not is_running((tmp_path / "child").read_text().strip()), 60, "the child process to end")


def test_a_task_that_finishes_before_the_planned_kill_is_killed_at_its_first_change(tmp_path: Path) -> None:
    killed, _ = run(tmp_path, Halfway("Write", 2, seconds=600))
    assert (killed.returncode, killed.output) == (-9, "TASK [Look]\n")


def test_a_kill_after_a_change_records_the_name_and_occurrence_of_its_task(tmp_path: Path) -> None:
    trigger = NthChange(2)
    run(tmp_path, trigger)
    assert trigger.halfway
    assert (trigger.halfway.name, trigger.halfway.occurrence) == ("Write", 2)


def test_an_unrelated_signal_does_not_count_as_a_kill() -> None:
    process = subprocess.Popen(["sleep", "600"], text=True, stdout=subprocess.PIPE)
    os.kill(process.pid, 9)
    assert follow(process, lambda _: 0) == (Run(-9, ""), None)


@pytest.mark.parametrize(("active", "killed"), [("", ["a"]), ("c", ["a", "c"])])
def test_a_per_node_task_is_killed_on_the_first_node_and_on_the_active_node(active: str, killed: list[str]) -> None:
    trigger = NewTask(active)
    assert [host for host in ("", "a", "b", "c", "c") if trigger(1, TaskEvent("Restart", "x", host)) == 0] == killed


@pytest.mark.parametrize("line", ["TASK [event: x]", MARK, MARK + "{}", MARK + "[1]", MARK + '{"name": "task"'])
def test_other_output_lines_are_not_parsed_as_events(line: str) -> None:
    assert parse_event(line) is None
