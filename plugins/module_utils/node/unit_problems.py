"""The one rule of the status for the units of all hosts."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any

from ..programs.common.report import Report, Todo
from .members import Member
from .pages import MONITORING, STATUS
from .units import TEST_ALARM

UNIT_FAILED = "SecretsUnitFailed"
_SETTLING = 30.0  # s after a start or an election, in which a job that began before it can still fail
_SENTENCES = {
    "failed": "{unit} on {host} has failed: {reason}. Read `journalctl -u {unit}` there. After the repair, run "
    "`systemctl restart {unit}`.",
    "stopped": "{unit} on {host} is stopped. Run egi.secrets.site.",
    "disabled": "{unit} on {host} will not start at the next boot. Run egi.secrets.site.",
    "never run": "{unit} on {host} has never worked: no run has ended yet. Run egi.secrets.site, which tries it.",
}


def steady_for(states: Iterable[Mapping[str, Any] | None]) -> float:
    """Return for how many seconds these nodes have served without a restart or an election.

    A node that does not serve is left out while another one is active, because no job needs it. Otherwise the result is 0.

    Args:
        states: results of the module node_state; None for a node that is away.
    """
    ages, all_serve, one_is_active = [], True, False
    for state in states:
        member = Member.from_node_state("", state)
        if not state or not state["process"] or member.sealed or not member.leader:
            all_serve = False
            continue
        one_is_active |= member.active
        ages.append(state["time"] - state["process"]["started"])
        with suppress(KeyError, ValueError):  # a standby has no such time
            elected = datetime.fromisoformat(state["server"]["leader"]["active_time"])
            ages += [state["time"] - elected.timestamp()] if member.active else []
    return max(0.0, min(ages, default=0.0)) if all_serve or one_is_active else 0.0


def is_excused(fault: Mapping[str, Any], steady: float | None) -> bool:
    """Return whether a job has failed before a restart or an election was over. Its next run shows whether it works.

    Args:
        fault: as `units.read` gives it.
        steady: result of `steady_for`; None for a host that is no node.
    """
    return steady is not None and "ago" in fault and fault["ago"] > steady - _SETTLING


def units_report(host: str, found: Mapping[str, Any], steady: float | None) -> Report:
    """Return a problem for each unit that does not work, and a note for each job that `is_excused`.

    Args:
        host: its name.
        found: result of `units.read`.
        steady: see `is_excused`.
    """
    report = Report()
    for fault in found["faults"]:
        if is_excused(fault, steady):
            what = f"{fault['unit']} on {host} has failed before a restart or an election was over: {fault['reason']}."
            report.notes.append(f"{what} Its timer tries again.")
        else:
            report.todo.append(Todo(_SENTENCES[fault["state"]].format(host=host, **fault), STATUS, UNIT_FAILED))
    if found["test_alarm"]:
        what = f"A test alarm is on at {host}. It ends by itself, or with `systemctl stop {TEST_ALARM}` there."
        report.todo.append(Todo(what, MONITORING, "SecretsTestAlarm"))
    return report
