"""Runs are killed at the right moment."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from shared.killing import (
    EVENT_CALLBACK,
    MARK,
    Point,
    Task,
    TaskEvent,
    changing_tasks,
    kill_after_changes,
    kill_at,
    parse_event,
    points,
    record,
)
from shared.lab import descendants

PLAYBOOK = """
- hosts: one,two
  connection: local
  gather_facts: false
  serial: 1
  tasks:
    - name: Look
      ansible.builtin.debug: {msg: nothing}
    - name: Change
      ansible.builtin.debug: {msg: "{{ inventory_hostname }}"}
      changed_when: true
    - name: Change one
      ansible.builtin.debug: {msg: hidden}
      changed_when: inventory_hostname == "two"
      no_log: true
    - name: Skip
      ansible.builtin.debug: {msg: never}
      when: false
"""
# Prints the same events as a playbook, but faster. Two tasks have the same name; the second starts a child process.
PROGRAM = r"""
event() { printf 'event: {"event": "%s", "name": "%s", "host": "%s"}\n' "$1" "$2" "$3"; }
touch first; event task Write; event changed Write one; event ok Write two
event task Look; echo 'TASK [Look]'; event ok Look one
touch second; (sleep "$1"; touch late) & event task Write; sleep "$1"; event changed Write one; event changed Write two
event task End; sleep "$2"; touch ended
"""


def start(place: Path, pause: float = 0.0, end: float = 30.0) -> subprocess.Popen[str]:
    command = ["sh", "-c", PROGRAM, "sh", str(pause), str(end)]
    return subprocess.Popen(command, cwd=place, text=True, stdout=subprocess.PIPE, start_new_session=True)


def made(place: Path) -> set[str]:
    return {path.name for path in place.iterdir()}


def test_a_recording_finds_every_task_that_changes_something_and_no_other(tmp_path: Path) -> None:
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "ansible.cfg").write_text("")
    process = subprocess.Popen(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "one,two,", tmp_path / "play.yml"],
        env=os.environ | EVENT_CALLBACK | {"ANSIBLE_CONFIG": f"{tmp_path}/ansible.cfg", "ANSIBLE_LOCAL_TEMP": str(tmp_path)},
        text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True,
    )  # fmt: skip
    run, told = record(process)
    assert run.returncode == 0, run.output
    assert [(each.name, each.occurrence, each.hosts) for each in changing_tasks(told)] == [
        ("Change", 0, 1), ("Change", 1, 1), ("Change one", 1, 1)]  # fmt: skip
    assert MARK not in run.output
    assert run.recap("changed") == 3


def test_killed_as_a_task_starts(tmp_path: Path) -> None:
    killed = kill_at(start(tmp_path, pause=30), Point("Write", 1, "start"))
    assert (killed.run.returncode, killed.landed, killed.late) == (-9, 0, False)
    assert killed.run.output == "TASK [Look]\n"


def test_killed_in_the_middle_of_a_task_with_what_it_started(tmp_path: Path) -> None:
    process = start(tmp_path, pause=30)
    killed = kill_at(process, Point("Write", 1, "middle", seconds=0.3))
    assert (killed.run.returncode, killed.landed, killed.late) == (-9, 0, False)
    assert made(tmp_path) == {"first", "second"}
    assert descendants(process.pid) == []


def test_a_late_kill_in_the_middle_of_a_task_is_reported(tmp_path: Path) -> None:
    killed = kill_at(start(tmp_path, pause=0.1), Point("Write", 1, "middle", seconds=60))
    assert (killed.run.returncode, killed.landed, killed.late) == (-9, 2, True)
    assert "ended" not in made(tmp_path)


def test_killed_right_after_the_first_host_was_changed(tmp_path: Path) -> None:
    killed = kill_at(start(tmp_path, pause=0.1), Point("Write", 1, "after"))
    assert (killed.run.returncode, killed.landed) == (-9, 1)
    assert "ended" not in made(tmp_path)


def test_killed_after_a_number_of_changes(tmp_path: Path) -> None:
    killed = kill_after_changes(start(tmp_path, pause=0.1), 3)
    assert (killed.run.returncode, killed.landed) == (-9, 3)
    assert "ended" not in made(tmp_path)


@pytest.mark.parametrize("point", [Point("No such task", 0, "start"), Point("Write", 2, "after")])
def test_a_run_that_does_not_reach_the_task_is_reported(tmp_path: Path, point: Point) -> None:
    killed = kill_at(start(tmp_path, end=0), point)
    assert (killed.run.returncode, killed.landed) == (0, None)


def test_too_few_changes_are_reported(tmp_path: Path) -> None:
    assert kill_after_changes(start(tmp_path, end=0), 5).landed is None


@pytest.mark.parametrize("line", ["TASK [event: x]", MARK, MARK + "{}", MARK + "[1]", MARK + '{"event": "task"'])
def test_other_lines_are_no_events(line: str) -> None:
    assert parse_event(line, 1.0) is None


def test_a_task_is_measured_from_its_start_to_its_last_host() -> None:
    told = [
        TaskEvent("task", "a", "", 1.0),
        TaskEvent("changed", "a", "x", 2.0),
        TaskEvent("ok", "a", "y", 4.5),
        TaskEvent("task", "b", "", 5.0),
    ]
    assert changing_tasks(told) == [Task("a", 0, 1, 3.5)]


def test_a_long_task_is_killed_twice_and_a_repeated_one_the_first_and_the_last_time() -> None:
    found = points([Task("quick", 0, 3, 1.0), Task("long", 0, 3, 20.0), Task("quick", 1, 3, 1.0), Task("quick", 2, 3, 2.0)])
    assert [(each.name, each.occurrence, each.kind, each.seconds) for each in found] == [
        ("quick", 0, "middle", 0.5), ("quick", 0, "after", 0.0),
        ("long", 0, "middle", 6.0), ("long", 0, "middle", 16.0), ("long", 0, "after", 0.0),
        ("quick", 2, "middle", 1.0), ("quick", 2, "after", 0.0),
    ]  # fmt: skip
