"""Starts, restarts and stops units for the module `units`, and runs jobs.

A restart is decided by comparing the times of files with the start of the service. A handler would be lost if a run is
interrupted after it has written the files.
"""

from __future__ import annotations

import glob
import time
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from ..common import commands, files
from . import units
from .units import Properties

SYSTEMD = Path("/etc/systemd/system")
SERVERS = ("openbao", "vault")  # a restart would seal them
_TIMEOUT = 2000.0  # s, enough for the longest time limit of a job, and to stop it
_ELECTION = 10.0  # s until a job that has failed is tried again
_RECORD = """\
# Managed by Ansible. Records the end of each run, for the status.
[Service]
ExecStopPost=-+/bin/sh -c 'umask 022; echo $$SERVICE_RESULT $$INVOCATION_ID > {file}'
"""


class UnitError(Exception):
    """A unit cannot be brought into its state."""


@dataclass(frozen=True)
class DesiredUnit:
    """A unit. The module `units` documents the fields."""

    name: str
    state: str = "started"
    files: Sequence[str] = ()
    restart_if_logged: str = ""
    run: str = "never"


def apply(wanted: Sequence[DesiredUnit], *, check: bool = False) -> list[str]:
    """Bring units into their states, in their order. Return a line for each change.

    Args:
        wanted: the units.
        check: change nothing. Units and files may be missing, because check mode has not written them.

    Raises:
        UnitError: it is the unit of a server, or does not exist, or has failed.
        OSError: systemd does not respond.
    """
    if servers := [each.name for each in wanted if each.name.removesuffix(".service") in SERVERS]:
        raise UnitError(f"{servers[0]} is a server. To restart it, run egi.secrets.operate.upgrade_cluster.")
    changes = [] if check else [f"{each.name} registered" for each in wanted if _register(each)]
    if not check and any(each.state != "current" for each in wanted):
        _systemctl("daemon-reload")
    found = units.show(each.name for each in wanted)
    for each in wanted:
        for verb in list(_steps(each, found[each.name], check=check)):
            if not check:
                _systemctl(verb, each.name)
            changes += [] if verb == "reload" else [f"{each.name}: {verb}"]
        if each.state == "started":
            changes += _start_instances(each.name, found[each.name], check=check)
        if each.state == "stopped" and not check:
            _unregister(each.name)
    for each in () if check else wanted:
        job = units.job_of(each.name)
        if each.run == "always" or (each.run == "once" and not last_run_succeeded(job)):
            _systemctl("start", job)
    return changes


def _start_instances(name: str, unit: Properties, *, check: bool) -> list[str]:
    found = units.show(units.instances(name, unit))
    down = [each for each in found if found[each]["ActiveState"] in ("inactive", "failed")]
    if down and not check:
        _systemctl("start", *down)
    return [f"{each}: start" for each in down]


def last_run_succeeded(job: str) -> bool:
    """Return whether the last run of a job was a success."""
    return (units.last_result(job) or ("",))[0] == "success"


def run_jobs(unless_worked: Collection[str], last: Collection[str]) -> None:
    """Run each registered job, and a second time if it fails before its time limit. `units.read` has the results.

    Args:
        unless_worked: jobs that are not run if their last run was a success.
        last: jobs that report on the others.
    """
    timers = {name: job for name in units.registered() if (job := units.job_of(name))}
    jobs = [timers[name] for name, timer in units.show(timers).items() if timer["ActiveState"] == "active"]
    waiting = sorted((job for job in jobs if job not in unless_worked or not last_run_succeeded(job)), key=last.__contains__)
    for pause in (0.0, _ELECTION):
        time.sleep(pause if waiting else 0.0)
        waiting = [job for job in waiting if commands.run(["systemctl", "start", "--", job], _TIMEOUT).returncode]
        waiting = [job for job, unit in units.show(waiting).items() if unit["Result"] != "timeout"]


def _steps(wanted: DesiredUnit, unit: Properties, *, check: bool) -> Iterator[str]:
    """Yield the commands of systemctl that a unit needs."""
    runs, enabled = unit["ActiveState"] not in ("inactive", "failed"), unit["UnitFileState"] == "enabled"
    if wanted.state == "stopped":
        yield from ["disable"] if enabled else []
        yield from ["stop"] if runs else []
        return
    if wanted.state != "current":
        yield from ["enable"] if unit["UnitFileState"] in ("disabled", "enabled-runtime") else []
        if not runs:
            yield from ["reset-failed"] if unit["ActiveState"] == "failed" else []  # it may have reached its start limit
            yield "start"
            return
    if runs and (unit["SubState"].startswith("auto-restart") or _is_outdated(wanted, unit, check=check)):
        yield "restart"
    elif wanted.state == "reloaded":
        yield "reload"


def _is_outdated(wanted: DesiredUnit, unit: Properties, *, check: bool) -> bool:
    if not (wanted.files or wanted.restart_if_logged):
        return False
    if not unit.get("ExecMainStartTimestamp"):
        return True
    started = datetime.strptime(unit["ExecMainStartTimestamp"], "%a %Y-%m-%d %H:%M:%S.%f UTC").replace(tzinfo=UTC)
    for pattern in wanted.files:
        paths = [Path(each) for each in glob.glob(pattern)]  # noqa: PTH207 - pathlib takes no absolute pattern
        if not paths and not check:
            raise UnitError(f"{wanted.name} needs {pattern}, which does not exist.")
        if any(modified > started.timestamp() for path in paths for modified in _times(path)):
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


def _times(path: Path) -> Iterator[float]:
    """Yield when a file, a link and its target, or each file below a directory was changed. Bytecode does not count."""
    if path.is_dir() and not path.is_symlink():
        for child in path.iterdir():
            yield from () if child.name == "__pycache__" else _times(child)
        return
    yield path.lstat().st_mtime
    if path.is_file():
        yield path.stat().st_mtime


def _drop_in(job: str) -> Path:
    return SYSTEMD / f"{job}.d" / "result.conf"


def _register(wanted: DesiredUnit) -> bool:
    """Register a unit, so that the status checks it. Return whether anything changed."""
    if wanted.state in ("stopped", "current"):
        return False
    job = units.job_of(wanted.name)
    texts = {_drop_in(job): _RECORD.format(file=units.result_file(job))} if job else {}
    texts[units.REGISTER / wanted.name] = ""
    missing = {path: text for path, text in texts.items() if not path.is_file() or path.read_text() != text}
    for path, text in missing.items():
        path.parent.mkdir(exist_ok=True)
        path.parent.chmod(0o755)  # the status reads the monitoring host without root
        files.write(path, text, 0o644)
    return bool(missing)


def _unregister(name: str) -> None:
    (units.REGISTER / name).unlink(missing_ok=True)
    if job := units.job_of(name):
        units.result_file(job).unlink(missing_ok=True)
        _drop_in(job).unlink(missing_ok=True)
        with suppress(OSError):  # it has other drop-ins
            _drop_in(job).parent.rmdir()


def _systemctl(verb: str, *names: str) -> None:
    done = commands.run(["systemctl", verb, "--", *names], _TIMEOUT)
    if not done.returncode:
        return
    why = " ".join(done.stderr.split()).rstrip(".")
    for unit in units.show(names).values():
        why = why if unit["Result"] == "success" else units.reason(unit["InvocationID"], unit["Result"])
    raise UnitError(f"`systemctl {' '.join([verb, *names])}` has failed: {why}.")
