"""Starts, restarts and stops units for the module `units`, and runs jobs.

A service is restarted if its files were modified after it started. Ansible handlers are not used, because they are lost if a
run is interrupted after it has written the files.
"""

from __future__ import annotations

import glob
import time
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ..common import commands, files
from ..common.file_types import is_dir, is_file, is_symlink
from . import units
from .units import Properties

SERVERS = ("openbao", "vault")  # this module refuses these units, because a restart would seal the server
_TIMEOUT = 2000.0  # seconds; covers the longest job timeout, plus the time to stop that job
_RETRY_DELAY = 10.0  # seconds before a failed job is retried; long enough for an election
_RESULT_DROP_IN = """\
# Managed by Ansible. Records the end of each run, for the status.
[Service]
ExecStopPost=-+/bin/sh -c 'umask 022; echo $$SERVICE_RESULT $$INVOCATION_ID > {file}'
"""


class UnitError(Exception):
    """A unit cannot be brought into the desired state."""


@dataclass(frozen=True)
class DesiredUnit:
    """The desired state of a unit. The module `units` documents the fields."""

    name: str
    state: str = "started"
    files: Sequence[str] = ()
    restart_if_logged: str = ""
    run: str = "never"


def apply(wanted: Sequence[DesiredUnit], *, check: bool = False) -> list[str]:
    """Bring the units into their desired states, in the given order. Return a line for each change.

    Args:
        wanted: the units.
        check: change nothing. Units and files may be missing, because check mode has not written them.

    Raises:
        UnitError: it is the unit of a server, or does not exist, or has failed.
        OSError: systemd does not respond.
    """
    if servers := [unit.name for unit in wanted if unit.name.removesuffix(".service") in SERVERS]:
        raise UnitError(f"{servers[0]} is a server. To restart it, run egi.secrets.operate.upgrade_cluster.")
    changes = [] if check else [f"{unit.name} registered" for unit in wanted if _register(unit)]
    if not check and any(unit.state != "current" for unit in wanted) and units.needs_daemon_reload():
        _systemctl("daemon-reload")
    properties = units.show(unit.name for unit in wanted)
    for unit in wanted:
        for verb in list(_steps(unit, properties[unit.name], check=check)):
            if not check:
                _systemctl(verb, unit.name)
            changes += [] if verb == "reload" else [f"{unit.name}: {verb}"]
        if unit.state == "started":
            changes += _start_instances(unit.name, properties[unit.name], check=check)
        if unit.state == "stopped" and not check:
            _unregister(unit.name)
    for unit in () if check else wanted:
        job = units.job_of(unit.name)
        if unit.run == "always" or (unit.run == "once" and not last_run_succeeded(job)):
            _systemctl("start", job)
    return changes


def _start_instances(name: str, unit: Properties, *, check: bool) -> list[str]:
    properties = units.show(units.instances(name, unit))
    down = [instance for instance in properties if properties[instance]["ActiveState"] in ("inactive", "failed")]
    if down and not check:
        _systemctl("start", *down)
    return [f"{instance}: start" for instance in down]


def last_run_succeeded(job: str) -> bool:
    """Return whether the last run of a job was a success."""
    return (units.last_result(job) or ("",))[0] == "success"


def run_jobs(unless_worked: Collection[str], last: Collection[str]) -> None:
    """Run each registered job, and retry once after any failure except a timeout. `units.read` has the results.

    Args:
        unless_worked: jobs that are not run if their last run was a success.
        last: jobs to run last, because they report on the others.
    """
    timers = {name: job for name in units.registered() if (job := units.job_of(name))}
    jobs = [timers[name] for name, timer in units.show(timers).items() if timer["ActiveState"] == "active"]
    waiting = sorted((job for job in jobs if job not in unless_worked or not last_run_succeeded(job)), key=last.__contains__)
    for pause in (0.0, _RETRY_DELAY):
        time.sleep(pause if waiting else 0.0)
        waiting = [job for job in waiting if commands.run(["systemctl", "start", "--", job], _TIMEOUT).returncode]
        waiting = [job for job, unit in units.show(waiting).items() if unit["Result"] != "timeout"]


def _steps(wanted: DesiredUnit, unit: Properties, *, check: bool) -> Iterator[str]:
    """Yield the commands of systemctl that a unit needs."""
    running, enabled = unit["ActiveState"] not in ("inactive", "failed"), unit["UnitFileState"] == "enabled"
    if wanted.state == "stopped":
        yield from ["disable"] if enabled else []
        yield from ["stop"] if running else []
        return
    if wanted.state != "current":
        yield from ["enable"] if unit["UnitFileState"] in ("disabled", "enabled-runtime") else []
        if not running:
            yield from ["reset-failed"] if unit["ActiveState"] == "failed" else []  # it may have reached its start limit
            yield "start"
            return
    if running and (unit["SubState"].startswith("auto-restart") or _is_outdated(wanted, unit, check=check)):
        yield "restart"
    elif wanted.state == "reloaded":
        yield "reload"


def _is_outdated(wanted: DesiredUnit, unit: Properties, *, check: bool) -> bool:
    if not (wanted.files or wanted.restart_if_logged):
        return False
    if not unit.get("ExecMainStartTimestamp"):
        return True
    started = units.parse_time(unit["ExecMainStartTimestamp"])
    for pattern in wanted.files:
        paths = [Path(match) for match in glob.glob(pattern)]  # noqa: PTH207 - pathlib takes no absolute pattern
        if not paths and not check:
            raise UnitError(f"{wanted.name} needs {pattern}, which does not exist.")
        if any(modified > started for path in paths for modified in _modification_times(path)):
            return True
    if not wanted.restart_if_logged:
        return False
    search = [
        "journalctl",
        "--quiet",
        f"--grep={wanted.restart_if_logged}",
        f"_SYSTEMD_INVOCATION_ID={unit['InvocationID']}",
    ]
    return bool(commands.run(search, _TIMEOUT).stdout)


def _modification_times(path: Path) -> Iterator[float]:
    """Yield when a file, a link and its target, or each file below a directory was changed. Bytecode does not count."""
    if is_dir(path) and not is_symlink(path):
        for child in path.iterdir():
            yield from () if child.name == "__pycache__" else _modification_times(child)
        return
    yield path.lstat().st_mtime
    if is_file(path):
        yield path.stat().st_mtime


def _drop_in_path(job: str) -> Path:
    return units.SYSTEMD / f"{job}.d" / "result.conf"


def _register(wanted: DesiredUnit) -> bool:
    """Register a unit, so that the status checks it. Return whether anything changed."""
    if wanted.state in ("stopped", "current"):
        return False
    job = units.job_of(wanted.name)
    texts = {_drop_in_path(job): _RESULT_DROP_IN.format(file=units.result_file(job))} if job else {}
    texts[units.REGISTER / wanted.name] = ""
    missing = {path: text for path, text in texts.items() if not is_file(path) or path.read_text() != text}
    for path, text in missing.items():
        path.parent.mkdir(exist_ok=True)
        path.parent.chmod(0o755)  # on the monitoring host, the status playbook reads this without root
        files.write(path, text, 0o644)
    return bool(missing)


def _unregister(name: str) -> None:
    (units.REGISTER / name).unlink(missing_ok=True)
    if job := units.job_of(name):
        units.result_file(job).unlink(missing_ok=True)
        _drop_in_path(job).unlink(missing_ok=True)
        with suppress(OSError):  # it has other drop-ins
            _drop_in_path(job).parent.rmdir()


def _systemctl(verb: str, *names: str) -> None:
    result = commands.run(["systemctl", verb, "--", *names], _TIMEOUT)
    if not result.returncode:
        return
    why = " ".join(result.stderr.split()).rstrip(".")
    for unit in units.show(names).values():
        why = why if unit["Result"] == "success" else units.reason(unit["InvocationID"], unit["Result"])
    raise UnitError(f"`systemctl {' '.join([verb, *names])}` has failed: {why}.")
