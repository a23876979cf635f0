"""The systemd units that our roles have started on a host, and whether they work. Changes nothing.

The module `units` registers each unit with an empty file. A *job* is the service of a registered timer. systemd forgets the
result of a job when its next run begins, so a drop-in records the end of each run.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ..common import commands
from ..common.file_types import exists
from . import nft

REGISTER = Path("/var/lib/egi-secrets-units")
TEST_ALARM = "secrets-test-alarm.service"  # the playbook test_alarm starts it, and it ends by itself

SYSTEMD = Path("/etc/systemd/system")

_TIMEOUT = 20.0  # s
_PROPERTIES = (
    "Id,LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,InvocationID,ExecMainStartTimestamp,"
    "ExecMainStartTimestampMonotonic,TimeoutStartUSec,Wants"
)
_FIREWALL_SUFFIX = "-connections.service"  # ends the name of each unit of the role connection_limit
_MIN_UPTIME = 10.0  # seconds that a service must run after an automatic restart to count as working
_REASON_LINES, _REASON_LENGTH = 3, 400

Properties = Mapping[str, str]


def job_of(unit: str) -> str:
    """Return the service that a timer starts; empty for other units."""
    return f"{unit.removesuffix('.timer')}.service" if unit.endswith(".timer") else ""


def result_file(job: str) -> Path:
    """Return the file that records a job's last run: systemd's result, such as `success`, and the id of the run."""
    return REGISTER / f"{job}.result"


def registered() -> list[str]:
    """Return the units that our roles have started here."""
    return sorted(file.name for file in REGISTER.glob("*") if file.suffix not in (".result", ".new"))


def show(names: Iterable[str]) -> dict[str, Properties]:
    """Return systemd's properties of each unit.

    Raises:
        OSError: systemd does not respond.
    """
    if not (requested := list(names)):
        return {}
    result = commands.run(
        ["systemctl", "show", "--timestamp=us+utc", f"--property={_PROPERTIES}", "--", *requested], _TIMEOUT
    )
    blocks = result.stdout.strip().split("\n\n")
    if result.returncode or len(blocks) != len(requested):
        raise OSError(f"systemctl show has failed: {' '.join(result.stderr.split())}")
    properties = [dict(line.partition("=")[::2] for line in block.splitlines()) for block in blocks]
    return dict(zip(requested, properties, strict=True))


def parse_time(text: str) -> float:
    """Return the seconds since the epoch for a time that `show` has returned."""
    return datetime.strptime(text, "%a %Y-%m-%d %H:%M:%S.%f UTC").replace(tzinfo=UTC).timestamp()


def needs_daemon_reload() -> bool:
    """Return whether a unit file or a drop-in may have changed since the last `systemctl daemon-reload` began.

    The property NeedDaemonReload is not enough, because it misses a drop-in in a new directory. The result is True if the
    time is unknown, as after a boot or with systemd before 251, or if the clock was set back.
    """
    try:
        shown = commands.run(
            ["systemctl", "show", "--timestamp=us+utc", "--value", "--property=UnitsLoadTimestamp"], _TIMEOUT
        )
        loaded = parse_time(shown.stdout.strip())
        changed = max(path.lstat().st_ctime for path in (SYSTEMD, *SYSTEMD.rglob("*")))
    except (OSError, ValueError):
        return True
    return not changed < loaded < time.time()


def instances(name: str, unit: Properties) -> list[str]:
    """Return the instances of an umbrella unit such as postgresql.service, which stays active even if they are down."""
    return [
        dependency
        for dependency in unit.get("Wants", "").split()
        if dependency.startswith(f"{name.removesuffix('.service')}@")
    ]


def read() -> dict[str, Any]:
    """Return the `registered` units, the `faults` among them and their jobs, and whether a `test_alarm` is on.

    A fault has the `unit`, its `state` (failed, stopped, disabled or never run), the `reason`, and for a job that has
    failed, how many seconds `ago`.

    Raises:
        OSError: systemd does not respond.
    """
    names = registered()
    jobs = [job for job in map(job_of, names) if job]
    properties = show([*names, *jobs, TEST_ALARM] if names else [])
    faults = [
        _job_fault(name, properties[name]) if name in jobs else _fault(name, properties[name]) for name in [*names, *jobs]
    ]
    active = [name for name in names if properties[name]["ActiveState"] == "active"]
    faults += [_fault(*instance) for name in active for instance in show(instances(name, properties[name])).items()]
    faults += [_firewall_fault(name) for name in active if name.endswith(_FIREWALL_SUFFIX)]
    return {
        "registered": names,
        "faults": [fault for fault in faults if fault],
        "test_alarm": properties.get(TEST_ALARM, {}).get("ActiveState") == "active",
    }


def last_result(job: str) -> tuple[str, str, float] | None:
    """Return systemd's result of a job's last run, the id of that run, and its end; None if no run has ended."""
    try:
        result, _, run = result_file(job).read_text(encoding="ascii", errors="replace").strip().partition(" ")
        return result, run, result_file(job).stat().st_mtime
    except FileNotFoundError:
        return None


def reason(run: str, result: str) -> str:
    """Return the last lines that a run of a unit has printed, or else systemd's result. Only root can read those lines."""
    lines: list[str] = []
    if run.isalnum():
        command = ["journalctl", "--quiet", "--output=cat", f"--lines={_REASON_LINES}", f"_SYSTEMD_INVOCATION_ID={run}"]
        lines = commands.run(command, _TIMEOUT).stdout.splitlines()
    text = "; ".join(" ".join(line.split()).rstrip(".") for line in lines if line.strip())
    return text[-_REASON_LENGTH:] or f"systemd reports {result}"


def _fault(name: str, unit: Properties) -> dict[str, Any] | None:
    if unit["LoadState"] == "not-found":  # the unit was removed, but is still registered
        return None
    running_for = time.monotonic() - int(unit.get("ExecMainStartTimestampMonotonic") or 0) / 1e6
    crashes = unit["SubState"].startswith("auto-restart") or (int(unit.get("NRestarts") or 0) and running_for < _MIN_UPTIME)
    if unit["ActiveState"] == "failed" or crashes:
        result = "repeated restarts" if unit["Result"] == "success" else unit["Result"]
        return {"unit": name, "state": "failed", "reason": reason(unit["InvocationID"], result)}
    if unit["ActiveState"] == "inactive":
        return {"unit": name, "state": "stopped", "reason": ""}
    return {"unit": name, "state": "disabled", "reason": ""} if unit["UnitFileState"] == "disabled" else None


def _firewall_fault(name: str) -> dict[str, Any] | None:
    """Return a fault if a unit's firewall rules are gone. The unit stays active when somebody flushes the rules."""
    try:
        rules = nft.live(nft.Table("inet", f"{name.removesuffix(_FIREWALL_SUFFIX)}_connections"))
    except nft.NftError:  # only root can list them
        return None
    is_loaded = "dport" in rules and "reject" in rules
    return None if is_loaded else {"unit": name, "state": "failed", "reason": "its firewall rules are no longer loaded"}


def _job_fault(name: str, unit: Properties) -> dict[str, Any] | None:
    if unit["LoadState"] == "not-found":
        return None
    result, run, ended = last_result(name) or ("", "", time.time())
    # systemd's state takes precedence, because the result file stays empty if the disk is full.
    if unit["ActiveState"] == "failed":
        result, run = unit["Result"], unit["InvocationID"]
    if result not in ("", "success"):
        why = f"it did not end within {unit['TimeoutStartUSec']}" if result == "timeout" else reason(run, result)
        return {"unit": name, "state": "failed", "reason": why, "ago": max(0.0, time.time() - ended)}
    return None if exists(result_file(name)) else {"unit": name, "state": "never run", "reason": ""}
