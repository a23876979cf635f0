"""Reads all that the status needs from a host, at the same time. Changes nothing of the service."""

from __future__ import annotations

import os
import signal
import sys
import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ..programs.common import commands
from ..programs.endpoint_failover.lock import Lock
from . import member_state, program_versions, state, units, updates

Json = dict[str, Any]

_TIMEOUT = 30.0  # s for a command
_CHECKER = "/usr/local/bin/endpoint-failover status --json"
_CHECKER_STATE = Path("/var/lib/endpoint-failover")
_CHECK = 0.7  # s, enough for a check of sites that answer
_BACKUPS = "/usr/local/bin/secrets-backup status"


def read(groups: Collection[str], node: Mapping[str, Any], member: Mapping[str, str], commands: Mapping[str, str]) -> Json:
    """Return the parts of a host's report, as the module `host_report` documents them.

    Args:
        groups: of the host.
        node: options of the module node_state, for a host of the group vault.
        member: `bundle`, `root_record` and `attempt_path` of the module member_state, for such a host.
        commands: name of an optional part → the shell command that prints its report.

    Raises:
        OSError: the state of the node or of the units cannot be read.
    """
    parts: dict[str, Callable[[], object]] = {name: partial(_run, command) for name, command in commands.items()}
    parts |= {"units": units.read, "programs": program_versions.installed}
    if "vault" in groups:
        parts["checker"] = _checker
        parts["state"] = partial(state.read_state, state.Node.from_options(node), with_binary=False)
        parts["member"] = partial(_member, Path(node["socket"]), member)
        parts["updates"] = partial(_run, updates.SCRIPT)
    if "vault" in groups or "backup" in groups:
        parts["backups"] = partial(_run, _BACKUPS)
    with ThreadPoolExecutor(max(1, len(parts))) as pool:
        running = {name: pool.submit(part) for name, part in parts.items()}
    return {name: part.result() for name, part in running.items()}


def _run(script: str) -> Json:
    """Return `rc`, `stdout` and `stdout_lines`, as the module `shell` does."""
    env = os.environ | {"PYTHON": sys.executable}
    try:
        done = commands.run(["sh", "-c", script], _TIMEOUT, environment=env, directory="/")
    except TimeoutError:
        return {"rc": 1, "stdout": "", "stdout_lines": []}
    return {"rc": done.returncode, "stdout": done.stdout, "stdout_lines": done.stdout.splitlines()}


def _checker() -> Json:
    """Trigger a check, and read the report. `status --now` would wait for a site that is down, which is tested anyway."""
    asked, woken = time.time(), False
    for run in Lock(_CHECKER_STATE).runs():
        with suppress(OSError):
            # The checker's user could make its lock a link to that of another program.
            if Path(f"/proc/{run.pid}").stat().st_uid == _CHECKER_STATE.stat().st_uid:
                run.signal(signal.SIGUSR1)
                woken = True
    with suppress(OSError):
        while woken and time.time() < asked + _CHECK and (_CHECKER_STATE / "memory.json").stat().st_mtime < asked:
            time.sleep(0.02)
    return _run(_CHECKER)


def _member(socket: Path, options: Mapping[str, str]) -> Json:
    found: Json = {"bundle": "", "root": member_state.root_attempt(socket, options["attempt_path"], options["root_record"])}
    try:
        found["bundle"] = Path(options["bundle"]).read_text(errors="replace")
    except FileNotFoundError:
        pass
    except OSError as error:
        found["error"] = str(error)
    return found
