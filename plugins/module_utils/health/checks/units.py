"""The systemd units of all hosts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime

from ...node import pages
from ...node.members import Member
from ...node.units import TEST_ALARM
from ..facts import Facts, rule
from ..model import (
    CRITICAL,
    HOST,
    WARNING,
    Check,
    Finding,
    NotChecked,
    Note,
)
from ..nodes import NOT_ASKED
from ..reports.host import Fault
from ..reports.state import NodeState

# fmt: off
# The delay lets a job run again before the alert fires, in case it failed only because of an election or an absent node.
FAILED = Check("UnitFailed", WARNING, HOST, pages.STATUS,
    "A systemd service or a scheduled job does not work.",
    "Read `journalctl -u <unit>` on the host, fix the cause, and run `systemctl restart <unit>`.",
    delay="15m", labels=("unit",))
TEST = Check("TestAlarm", CRITICAL, HOST, pages.TEST_ALARM, "This is a test alarm. Nothing is wrong.",
    "Wait until it ends, or run `systemctl stop secrets-test-alarm` on the node.")
# fmt: on

# Seconds after a server start or an election during which a job that was already running may still fail.
_RESTART_GRACE_SECONDS = 30.0
_MESSAGES = {
    "failed": "{unit} on {host} has failed: {reason}. Read `journalctl -u {unit}` there. After the repair, run "
    "`systemctl restart {unit}`.",
    "stopped": "{unit} on {host} is stopped. Run `systemctl start {unit}` there.",
    "disabled": "{unit} on {host} will not start at the next boot. Run `systemctl enable {unit}` there.",
    "never run": "{unit} on {host} has never worked: no run has ended yet. Run `systemctl start {unit}` there.",
}


@rule(FAILED, TEST)
def findings(facts: Facts) -> Iterator[Finding | Note | NotChecked]:
    """Yield a problem for each unit that does not work, but only a note if a restart or an election explains it."""
    cluster_stable = stable_seconds(host["state"] for host in facts.hosts if host.get("missing") != NOT_ASKED)
    for host, report in facts.units.items():
        stable = min(cluster_stable, stable_seconds([facts.states[host]])) if host in facts.states else None
        for fault in report["faults"]:
            if is_explained_by_restart(fault, stable):
                text = f"{fault['unit']} on {host} has failed before or during a restart or an election: {fault['reason']}."
                yield Note(f"{text} Its timer tries again.")
            else:
                yield FAILED.found(fault_message(host, fault), host, unit=fault["unit"])
        if report["test_alarm"]:
            text = f"A test alarm is active on {host}. It ends by itself, or with `systemctl stop {TEST_ALARM}` there."
            yield TEST.found(text, host)
        if not report["registered"]:
            yield NotChecked(f"the units of {host} (run egi.secrets.site)")


def fault_message(host: str, fault: Fault) -> str:
    """Return the message for a fault that `units.read` has found on a host."""
    return _MESSAGES[fault["state"]].format(host=host, **fault)


def stable_seconds(states: Iterable[NodeState | None]) -> float:
    """Return for how many seconds these nodes have served without a restart or an election.

    A node that does not serve makes the result 0, unless another node is active: then no job depends on it.

    Args:
        states: results of the module node_state; None for a node that is down.
    """
    ages, all_serve, one_is_active = [], True, False
    for state in states:
        member = Member.from_node_state("", state)
        if not state or not state["process"] or member.sealed or not member.leader:
            all_serve = False
            continue
        one_is_active |= member.active
        ages.append(state["time"] - state["process"]["started"])
        leader = state["server"]["leader"] if state["server"] else None
        with suppress(ValueError):  # a standby reports no `active_time`
            elected = datetime.fromisoformat(leader.get("active_time", "") if leader else "")
            ages += [state["time"] - elected.timestamp()] if member.active else []
    return max(0.0, min(ages, default=0.0)) if all_serve or one_is_active else 0.0


def is_explained_by_restart(fault: Fault, stable: float | None) -> bool:
    """Return whether a job failed before or during the last restart or election. Its next run shows whether it works.

    Args:
        fault: a fault that `units.read` has found.
        stable: result of `stable_seconds`; None for a host that is not a node.
    """
    return stable is not None and "ago" in fault and fault["ago"] > stable - _RESTART_GRACE_SECONDS
