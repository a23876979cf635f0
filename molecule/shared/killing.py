"""Follow the tasks of a running playbook, and kill it at a given one."""

from __future__ import annotations

import json
import queue
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from shared.lab import ANSI, Run, kill_tree

MARK = "event: "
# Enables the callback plugin that prints a line for each task and result.
EVENT_CALLBACK: Mapping[str, str] = {
    "ANSIBLE_CALLBACK_PLUGINS": str(Path(__file__).with_name("callback_plugins")),
    "ANSIBLE_CALLBACKS_ENABLED": "task_events",
}
Kind = Literal["start", "middle", "after"]
LONG = 3.0  # s: a longer task is killed at several moments


@dataclass(frozen=True)
class TaskEvent:
    """A line of the callback.

    Attributes:
        event: task (it begins), or a host's result: changed, ok or failed.
        name: of the task.
        host: of the result.
        at: monotonic time when it was read, in s.
    """

    event: str
    name: str
    host: str
    at: float


@dataclass(frozen=True)
class Task:
    """A task that changed something in a complete run.

    Attributes:
        name: as Ansible shows it.
        occurrence: number among the tasks with this name, from 0.
        hosts: number of hosts that it changed.
        seconds: from its start to the last host's result.
    """

    name: str
    occurrence: int
    hosts: int
    seconds: float


@dataclass(frozen=True)
class Point:
    """Where a run is killed.

    Attributes:
        name: of the task.
        occurrence: number among the tasks with this name, from 0.
        kind: when the task starts, `seconds` later, or after the first host was changed.
        seconds: for a kill in the middle.
    """

    name: str
    occurrence: int
    kind: Kind
    seconds: float = 0.0

    def __str__(self) -> str:
        which = f" #{self.occurrence + 1}" if self.occurrence else ""
        when = f" {self.seconds:.1f} s" if self.kind == "middle" else ""
        return f"{self.name}{which}, {self.kind}{when}"


@dataclass(frozen=True)
class Killed:
    """Result of a run that was killed.

    Attributes:
        run: output up to the kill. The return code is negative if it was killed.
        landed: hosts that the task had changed by then. None: the run did not reach the task.
        late: the task was over before the kill.
    """

    run: Run
    landed: int | None
    late: bool


def parse_event(line: str, at: float) -> TaskEvent | None:
    """Parse a line of output. Return None if the callback did not print it."""
    if not line.startswith(MARK):
        return None
    try:
        told = json.loads(line.removeprefix(MARK))
        return TaskEvent(str(told["event"]), str(told["name"]), str(told.get("host", "")), at)
    except (ValueError, KeyError, TypeError):
        return None


def changing_tasks(told: Iterable[TaskEvent]) -> list[Task]:
    """Return the tasks that changed something, in order."""
    tasks: list[Task] = []
    seen: dict[str, int] = {}
    name, began, last, changed = "", 0.0, 0.0, 0

    def close() -> None:
        if changed:
            tasks.append(Task(name, seen[name] - 1, changed, last - began))

    for each in told:
        if each.event == "task":
            close()
            name, began, last, changed = each.name, each.at, each.at, 0
            seen[name] = seen.get(name, 0) + 1
        else:
            last = each.at
            changed += each.event == "changed"
    close()
    return tasks


def points(tasks: Sequence[Task]) -> list[Point]:
    """Return the points for a kill: each task in its middle, and after it has changed its first host.

    A long task is killed at two moments. Of a task that is repeated for each node, the first and the last time count.
    """
    first = {task.name: task.occurrence for task in reversed(tasks)}
    last = {task.name: task.occurrence for task in tasks}
    found = []
    for task in tasks:
        if task.occurrence in (first[task.name], last[task.name]):
            for part in (0.3, 0.8) if task.seconds > LONG else (0.5,):
                found.append(Point(task.name, task.occurrence, "middle", round(part * task.seconds, 2)))
            found.append(Point(task.name, task.occurrence, "after"))
    return found


def record(process: subprocess.Popen[str]) -> tuple[Run, list[TaskEvent]]:
    """Read the output of a run to its end. Return the run and its events."""
    told: list[TaskEvent] = []
    output = _follow(process, lambda each: told.append(each) if each else None)
    return Run(process.wait(), output), told


def kill_at(process: subprocess.Popen[str], point: Point) -> Killed:
    """Kill a run and all its child processes at a point.

    If a task ends before its kill in the middle, the run is killed at the end of the task, and the result is `late`.
    """
    watch = _Watch(point)

    def judge(each: TaskEvent | None) -> None:
        if not watch.over and watch.reached(each, time.monotonic()):
            watch.over = True
            kill_tree(process.pid)

    output = _follow(process, judge)
    return Killed(Run(process.wait(), output), watch.landed, watch.late)


@dataclass
class _Watch:
    """Compares the events of a run with the point where it is killed."""

    point: Point
    landed: int | None = None
    late: bool = False
    over: bool = False
    _seen: int = 0
    _deadline: float | None = None

    def reached(self, each: TaskEvent | None, now: float) -> bool:
        """Return whether to kill the run after this event. None: no event, only time has passed."""
        if each is None:
            return self._deadline is not None and now >= self._deadline
        if each.event == "task":
            return self._ended() if self.landed is not None else self._begun(each, now)
        if self.landed is not None and each.event == "changed":
            self.landed += 1
            return self.point.kind == "after"
        return False

    def _begun(self, each: TaskEvent, now: float) -> bool:
        self._seen += each.name == self.point.name
        if each.name != self.point.name or self._seen != self.point.occurrence + 1:
            return False
        self.landed = 0
        if self.point.kind == "middle":
            self._deadline = now + self.point.seconds
        return self.point.kind == "start"

    def _ended(self) -> bool:
        """The task has ended: kill the run now, and record that this was late."""
        self.late = True
        return True


def kill_after_changes(process: subprocess.Popen[str], changes: int) -> Killed:
    """Kill a run after this number of results that changed something."""
    count = 0

    def judge(each: TaskEvent | None) -> None:
        nonlocal count
        if each is not None and each.event == "changed" and count < changes:
            count += 1
            if count == changes:
                kill_tree(process.pid)

    output = _follow(process, judge)
    return Killed(Run(process.wait(), output), count if count >= changes else None, late=False)


def _follow(process: subprocess.Popen[str], judge: Callable[[TaskEvent | None], None]) -> str:
    """Call `judge` with each event, and with None every few milliseconds. Return the other lines."""
    lines: queue.Queue[tuple[str, float] | None] = queue.Queue()

    def read() -> None:
        for line in _lines(process):
            lines.put((line, time.monotonic()))
        lines.put(None)

    threading.Thread(target=read, daemon=True).start()
    kept = []
    while True:
        try:
            got = lines.get(timeout=0.01)
        except queue.Empty:
            judge(None)
            if process.poll() is not None and lines.empty():  # a child process may still have the pipe open
                time.sleep(0.2)
                if lines.empty():
                    break
            continue
        if got is None:
            break
        told = parse_event(*got)
        if told is None:
            kept.append(got[0])
        else:
            judge(told)
        judge(None)
    return ANSI.sub("", "".join(kept))


def _lines(process: subprocess.Popen[str]) -> Iterator[str]:
    assert process.stdout
    yield from process.stdout
