"""Follow the tasks of a running playbook, and kill it when a trigger says so."""

import json
import math
import queue
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from testkit.lab.hosts import ANSI, Run, kill_tree

MARK = "event: "
# Enables the callback plugin that prints a line for each task and change.
EVENT_CALLBACK: Mapping[str, str] = {
    "ANSIBLE_CALLBACK_PLUGINS": str(Path(__file__).with_name("callback_plugins")),
    "ANSIBLE_CALLBACKS_ENABLED": "task_events",
}


@dataclass(frozen=True)
class TaskEvent:
    """An event that the callback plugin task_events has printed.

    Attributes:
        name: the task's name, as Ansible shows it.
        module: the task's module, without the collection.
        host: the host that the task has changed. Empty: the task starts.
    """

    name: str
    module: str
    host: str = ""


# Arguments: the number of the step, and an event of its run. Returns the seconds until the kill, or None for no kill.
Trigger = Callable[[int, TaskEvent], float | None]


@dataclass
class NewTask:
    """A trigger that kills a run when a task reports a change. It fires only once for each task in a step.

    Attributes:
        active: if set, the trigger fires once for a change on this node, and once for a change on any other host.
    """

    active: str = ""
    _killed: set[tuple[int, str, bool]] = field(default_factory=set)

    def __call__(self, step: int, event: TaskEvent) -> float | None:
        """See `Trigger`."""
        key = (step, event.name, event.host == self.active)
        if not event.host or key in self._killed:
            return None
        self._killed.add(key)
        return 0


@dataclass
class Halfway:
    """Kills while a task runs. If the task is faster than expected, the kill comes at its first change or its end.

    Attributes:
        name: the task's name.
        occurrence: number among the tasks with this name in all steps, from 1.
        seconds: the delay between the task's start and the kill.
    """

    name: str
    occurrence: int
    seconds: float
    _started: int = 0

    def __call__(self, _: int, event: TaskEvent) -> float | None:
        """See `Trigger`."""
        if self._started == self.occurrence:
            return 0
        self._started += not event.host and event.name == self.name
        return self.seconds if self._started == self.occurrence else None


@dataclass
class NthChange:
    """Kills after the first change of the n-th task that changes something. A repeated task counts each time.

    Attributes:
        number: n, counted from 1 across all steps.
        changes: tasks that have changed something so far.
        halfway: a trigger for the middle of the same task. It is set at the kill.
    """

    number: int
    changes: int = 0
    halfway: Halfway | None = None
    _started: Counter[str] = field(default_factory=Counter)
    _since: float | None = None

    def __call__(self, _: int, event: TaskEvent) -> float | None:
        """See `Trigger`."""
        if not event.host:
            self._started[event.name] += 1
            self._since = time.monotonic()
            return None
        if self._since is None:  # a further host of the same task
            return None
        seconds, self._since = time.monotonic() - self._since, None
        self.changes += 1
        if self.changes != self.number:
            return None
        self.halfway = Halfway(event.name, self._started[event.name], seconds / 2)
        return 0


def parse_event(line: str) -> TaskEvent | None:
    """Parse a line of output. Return None if the callback did not print it."""
    if not line.startswith(MARK):
        return None
    try:
        return TaskEvent(**json.loads(line.removeprefix(MARK)))
    except ValueError, TypeError:
        return None


def follow(process: subprocess.Popen[str], delay: Callable[[TaskEvent], float | None]) -> tuple[Run, TaskEvent | None]:
    """Read the output of a run, and kill the run with all its child processes when it is time.

    Args:
        process: the run, started with EVENT_CALLBACK.
        delay: returns the seconds from an event to the kill, or None. It gets no events after the kill.

    Returns:
        The run, and the first event that asked for the kill. None: the run ended by itself.
    """
    lines: queue.Queue[str] = queue.Queue()
    reader = threading.Thread(target=_read, args=(process, lines), daemon=True)
    reader.start()
    kept, cause, deadline, killed = [], None, math.inf, False
    while process.poll() is None:
        try:
            line = lines.get(timeout=0.01)
        except queue.Empty:
            line = ""
        if (event := parse_event(line)) is None:
            kept.append(line)
        elif not killed and (seconds := delay(event)) is not None:
            cause, deadline = cause or event, min(deadline, time.monotonic() + seconds)
        if not killed and time.monotonic() >= deadline:
            kill_tree(process.pid)
            killed = True
    reader.join(5)  # a daemon that the run has started may keep the pipe open
    kept += [line for line in list(lines.queue) if parse_event(line) is None]
    run = Run(process.returncode, ANSI.sub("", "".join(kept)))
    return run, cause if killed and run.returncode < 0 else None


def _read(process: subprocess.Popen[str], lines: queue.Queue[str]) -> None:
    assert process.stdout
    for line in process.stdout:
        lines.put(line)
