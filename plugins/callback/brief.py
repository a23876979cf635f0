"""A stdout callback that shows only the current task, messages, changes and problems."""

import atexit
import functools
import os
import shutil
import sys
import time
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible import context
from ansible.executor.stats import AggregateStats
from ansible.executor.task_result import CallbackTaskResult
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.callback.default import CallbackModule as Default
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking, terminal

DOCUMENTATION = """
name: brief
type: stdout
author: EGI Cloud secret management
version_added: 1.0.0
short_description: Show the current task, messages, changes and problems
description:
  - On a terminal, one line shows the current task. If the output goes to a file or a pipe, this line is printed every 20
    seconds.
  - The playbooks in C(operate) and C(migrate) report their own result, so their changes are listed only with C(--check) or
    C(--diff).
  - The result of a run and its next step, or the reason of its failure, are printed after the recap.
  - With C(-v), the output is that of Ansible's default callback. This callback never changes the recap or the exit code.
extends_documentation_fragment: [default_callback, result_format_callback]
requirements: ["stdout_callback = egi.secrets.brief in ansible.cfg"]
"""

_PROGRESS_INTERVAL = 20.0  # minimum seconds between progress lines if the output is not a terminal
# These playbooks print their own summary, so their changed tasks are not listed by default.
_SELF_REPORTING_DIRS = ("/playbooks/operate/", "/playbooks/migrate/")
_DEBUG_ACTIONS = ("debug", "ansible.builtin.debug", "ansible.legacy.debug")
# These actions print their message while they run, so a progress line could follow the final message of a playbook.
_PRINTING_ACTIONS = ("show", "next_step", "check_notifications", "end_run")
_SSH = "ssh: "  # in Ansible's error message, the reason follows this prefix
_MAX_ERROR_LINES = 10  # number of output lines that are shown for a failed command
_MAX_REPEATED = 300  # characters of an error message that are printed again after the recap


@dataclass(frozen=True)
class _Failure:
    """The failure of a task, on all hosts with the same message."""

    title: str
    message: str

    def summary(self) -> str:
        """Return the text that repeats this failure after the recap. A long message is cut after a line or a sentence."""
        if len(self.message) <= _MAX_REPEATED:
            return f"{self.title}\n{self.message}"
        start = self.message[:_MAX_REPEATED]
        start = start[: max(start.rfind("\n"), start.rfind(". ") + 1, 0)]
        return "\n".join(filter(None, [self.title, start, "The whole message is above the recap."]))


def _unless_verbose(method: Callable[..., None]) -> Callable[..., None]:
    """With -v, let the default callback handle this event. Both need the keys of a result unmasked."""

    @functools.wraps(method)
    def wrapper(self: CallbackModule, *arguments: object, **options: object) -> None:
        if arguments and isinstance(arguments[0], CallbackTaskResult):
            masking.restore_keys(arguments[0].result)
        (getattr(Default, method.__name__) if Display().verbosity else method)(self, *arguments, **options)

    return wrapper


class CallbackModule(Default):
    """See DOCUMENTATION."""

    CALLBACK_NAME = "egi.secrets.brief"

    def __init__(self) -> None:
        super().__init__()
        self.on_terminal = sys.stdout.isatty() and os.environ.get("TERM") != "dumb" and not Display().verbosity
        self.lists_changes = True
        self.progress_at = time.monotonic()
        self.task_name = ""
        self.changed: list[str] = []
        self.failures: dict[str, dict[str, str]] = {}  # of the current task: message → host → its label
        self.earlier_failures: list[tuple[str, _Failure]] = []  # with the host, in the order of the tasks
        self.unreachable: list[str] = []  # messages
        self.failed_items: dict[str, list[str]] = {}  # host → reasons
        self.messages: set[str] = set()
        os.environ[terminal.HAS_PROGRESS] = "1" if self.on_terminal else ""
        self.conclusion = terminal.Conclusion()
        terminal.Conclusion.current = None if Display().verbosity else self.conclusion
        atexit.register(self.print_conclusion)  # an interrupted run has no recap

    @_unless_verbose
    def v2_playbook_on_play_start(self, play: Play) -> None:
        """Decide whether the changes of a play are listed."""
        self.end_task()
        asked = context.CLIARGS.get("check") or context.CLIARGS.get("diff")
        self.lists_changes = bool(asked) or not any(folder in play.get_path() for folder in _SELF_REPORTING_DIRS)

    @_unless_verbose
    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:
        """Show the task that runs now."""
        self.begin_task(task)

    @_unless_verbose
    def v2_playbook_on_handler_task_start(self, task: Task) -> None:
        """Show the handler that runs now."""
        self.begin_task(task)

    @_unless_verbose
    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        """Print warnings and `debug` messages, and record whether the host changed."""
        if result.task.when and _logs_progress(result.task):
            self.log_progress()  # a conditional task is logged only now, when it is known not to be skipped
        for part in _item_results(result.result):
            self.warn(part)
        if not (result.task.loop or result.task.loop_with):
            self.print_message(result)
        if result.result.get("changed") and self.lists_changes:
            self.changed.append(result.host.get_name())

    @_unless_verbose
    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        """Record a failure for `end_task` to print, unless the task ignores errors."""
        reasons = self.reasons(result)
        for part in _item_results(result.result):
            self.warn(part)
        if not ignore_errors:
            label = "" if result.task.run_once and not result.task.delegate_to else self.host_label(result)
            self.failures.setdefault(reasons, {})[result.host.get_name()] = label

    @_unless_verbose
    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        """Report an unreachable host, unless the task expects that."""
        reasons = self.reasons(result)
        if not result.task.ignore_unreachable:
            why = " ".join(reasons.rpartition(_SSH)[2].split())
            self.unreachable.append(f"UNREACHABLE: {self.host_label(result)}: {why}")
            terminal.say(self.unreachable[-1], "red")

    @_unless_verbose
    def v2_runner_on_skipped(self, result: CallbackTaskResult) -> None:
        """Print only warnings."""
        self.warn(result.result)

    def v2_on_file_diff(self, result: CallbackTaskResult) -> None:
        """Print the diff as the default callback does."""
        self.progress("")
        masking.restore_keys(result.result)
        super().v2_on_file_diff(result)

    def v2_playbook_on_stats(self, stats: AggregateStats) -> None:
        """Print the recap as the default callback does, and then the result of the run or the reason of its failure."""
        last = [self.failure(message, hosts) for message, hosts in self.failures_by_host()]
        self.failures = {}  # so that they are printed only once
        self.end_task()
        super().v2_playbook_on_stats(stats)
        earlier, rescued = [], Counter(stats.rescued)  # the first failures of a host are those that a block has rescued
        for host, failure in self.earlier_failures:
            rescued[host] -= 1
            if rescued[host] < 0:
                earlier.append(failure)
        reasons = [*dict.fromkeys(map(_Failure.summary, earlier)), *(f"{each.title}\n{each.message}" for each in last)]
        concluded = self.print_conclusion()
        for reason in reasons or ([] if concluded else self.unreachable):
            terminal.say(reason, "red")
        self.earlier_failures, self.unreachable = [], []

    def print_conclusion(self) -> bool:
        """Print what tasks have passed to `terminal.conclude`, and return whether there was something."""
        if text := self.conclusion.take():
            terminal.say(text)
        return bool(text)

    def failures_by_host(self) -> list[tuple[str, dict[str, str]]]:
        """Return the messages of the current task with their hosts, in an order that does not depend on the hosts' speed."""
        return sorted(self.failures.items(), key=lambda found: min(found[1]))

    def failure(self, message: str, hosts: Mapping[str, str]) -> _Failure:
        """Return a failure of the current task. No host is listed for a run_once task."""
        labels = ", ".join(sorted(filter(None, hosts.values())))
        return _Failure(f"FAILED: {self.task_name}{f' [{labels}]' if labels else ''}", message)

    def begin_task(self, task: Task) -> None:
        """Report the previous task, and show this one."""
        self.end_task()
        self.task_name = str(task.name or task.action)
        if not task.when and _logs_progress(task):  # do not log a task that may be skipped
            self.log_progress()
        self.progress(f"... {self.task_name}")

    def log_progress(self) -> None:
        """If the output is not a terminal, print the current task's name, at most once per _PROGRESS_INTERVAL."""
        if not self.on_terminal and time.monotonic() - self.progress_at > _PROGRESS_INTERVAL:
            self.progress_at = time.monotonic()
            terminal.say(f"... {self.task_name}")

    def end_task(self) -> None:
        """Print the changes and the failures of the task, once for all hosts with the same result."""
        self.progress("")
        if self.changed:
            terminal.say(f"changed: {self.task_name} [{', '.join(sorted(self.changed))}]", "yellow")
        for message, hosts in self.failures_by_host():
            failure = self.failure(message, hosts)
            terminal.say(f"{failure.title}\n{message}", "red")
            self.earlier_failures += [(host, failure) for host in hosts]
        self.changed, self.failures, self.messages = [], {}, set()

    def progress(self, text: str) -> None:
        """Redraw the progress line on a terminal. The cursor returns to column 0, so that later output overwrites it."""
        if self.on_terminal:
            line = text[: shutil.get_terminal_size().columns - 1]
            Display().display(f"{terminal.ERASE_LINE}{line}\r", newline=False, screen_only=True)
            sys.stdout.flush()

    def warn(self, result: Mapping[str, Any]) -> None:
        """Print the warnings of a result."""
        for warning in result.get("warnings") or ():
            self.progress("")
            Display().warning(str(warning))

    def print_message(self, result: CallbackTaskResult) -> None:
        """Print the message of `debug`, once for all hosts."""
        if result.task.action in _DEBUG_ACTIONS and (text := _debug_message(result.result)) not in self.messages:
            self.messages.add(text)
            terminal.say(text)

    def reasons(self, result: CallbackTaskResult) -> str:
        """Return the error messages of a failed task or its loop items, and clear the stored item errors."""
        return "\n".join(dict.fromkeys(self.failed_items.pop(result.host.get_name(), ()))) or _failure_reason(result.result)

    # Handle loop items one by one, because a loop's result does not say which failed or were skipped.
    @_unless_verbose
    def v2_runner_item_on_ok(self, result: CallbackTaskResult) -> None:
        """Print the message of `debug`."""
        self.print_message(result)

    @_unless_verbose
    def v2_runner_item_on_failed(self, result: CallbackTaskResult) -> None:
        """Store a loop item's error message until the loop ends."""
        self.failed_items.setdefault(result.host.get_name(), []).append(_failure_reason(result.result))

    # Events that only -v shows.
    @_unless_verbose
    def v2_runner_item_on_skipped(self, result: CallbackTaskResult) -> None:
        """Print nothing."""

    @_unless_verbose
    def v2_runner_retry(self, result: CallbackTaskResult) -> None:
        """Print nothing."""

    @_unless_verbose
    def v2_playbook_on_include(self, included_file: object) -> None:
        """Print nothing."""

    @_unless_verbose
    def v2_playbook_on_no_hosts_matched(self) -> None:
        """Print nothing."""

    @_unless_verbose
    def v2_playbook_on_no_hosts_remaining(self) -> None:
        """Print nothing."""


def _logs_progress(task: Task) -> bool:
    """Return whether a task can get a progress line in a log file. Tasks that only validate options or print get none."""
    return task.action.rpartition(".")[2] not in ("validate_argument_spec", *_PRINTING_ACTIONS)


def _item_results(result: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the results of the items of a loop, or the result itself."""
    items = result.get("results")
    return items if isinstance(items, list) and items and all(isinstance(each, Mapping) for each in items) else [result]


def _debug_message(result: Mapping[str, Any]) -> str:
    """Return what `debug` prints: its `msg`, or its variable."""
    hidden = ("changed", "failed", "item", "ansible_loop_var")
    shown = [f"{name}: {value}" for name, value in result.items() if name not in hidden and not name.startswith("_")]
    return terminal.as_text(result.get("msg", shown))


def _failure_reason(result: Mapping[str, Any]) -> str:
    """Return why a task failed. For a command, that is the end of its output."""
    if "censored" in result:
        return (
            "The result is hidden, because the task handles secrets. If no warning above gives the reason, see "
            "docs/security.md#a-hidden-task-fails."
        )
    output = result.get("stderr") or result.get("module_stderr") or (result.get("stdout") if result.get("rc") else "")
    message = _debug_message(result) if result.get("msg") else ""
    lines = [message, *str(output or "").splitlines()[-_MAX_ERROR_LINES:]]
    return "\n".join(filter(None, lines)) or "No reason was given. Add -v to see the whole result."
