"""Reads everything that the status needs from a host, in parallel. Does not change the service."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

from ..common import commands
from . import deployed, member_state, program_versions, state, system_services, units, updates

Json = dict[str, Any]

# The standard parts of a report. Optional parts must have other names.
BUILT_IN = ("units", "system", "programs", "checker", "state", "member", "updates", "backups", "deployed")
NOT_INSTALLED = 127  # the shell's exit code for an unknown command
_TIMEOUT = 30.0  # seconds per command
_CHECKER = "/usr/local/bin/endpoint-failover status --json"
_BACKUPS = "/usr/local/bin/secrets-backup status"


def read(
    groups: Collection[str],
    node: Mapping[str, Any],
    member: Mapping[str, str],
    commands: Mapping[str, str],
    *,
    wake: Callable[[], None] | None = None,
    apt_cache: Path | None = None,
) -> Json:
    """Return the parts of a host's report, as the module `host_report` documents them.

    Args:
        groups: the inventory groups of the host.
        node: options of the module node_state, for a host of the group vault.
        member: `bundle`, `root_record` and `attempt_path` of the module member_state, for such a host.
        commands: name of an optional part → the shell command that prints its report.
        wake: triggers a check by the failover checker, before its report is read.
        apt_cache: cache file for the output of apt, if the caller cannot write to /run.

    Raises:
        OSError: the state of the node or of the units cannot be read.
    """
    parts: dict[str, Callable[[], object]] = {name: partial(_run, command) for name, command in commands.items()}
    parts |= {"units": units.read, "system": system_services.read, "programs": program_versions.installed}
    if "vault" in groups:
        parts["checker"] = partial(_checker, wake)
        parts["state"] = partial(state.read_state, state.Node.from_options(node), with_binary=False)
        parts["member"] = partial(_member, Path(node["socket"]), member)
        parts["deployed"] = deployed.read
        parts["updates"] = partial(_run, f"kept={apt_cache or ''}{updates.SCRIPT}")
    if "vault" in groups or "backup" in groups:
        parts["backups"] = partial(_run, _BACKUPS)
    with ThreadPoolExecutor(max(1, len(parts))) as pool:
        running = {name: pool.submit(part) for name, part in parts.items()}
    return {name: part.result() for name, part in running.items()}


def _run(script: str) -> Json:
    """Return `rc`, `stdout` and `stdout_lines`, as the module `shell` does."""
    env = os.environ | {"PYTHON": sys.executable}
    try:
        result = commands.run(["sh", "-c", script], _TIMEOUT, environment=env, directory="/")
    except TimeoutError:
        return {"rc": 1, "stdout": "", "stdout_lines": []}
    return {"rc": result.returncode, "stdout": result.stdout, "stdout_lines": result.stdout.splitlines()}


def _checker(wake: Callable[[], None] | None) -> Json:
    if wake:
        wake()
    return _run(_CHECKER)


def _member(socket: Path, options: Mapping[str, str]) -> Json:
    member: Json = {"bundle": "", "root": member_state.root_attempt(socket, options["attempt_path"], options["root_record"])}
    member["path"] = options["bundle"]
    try:
        member["bundle"] = Path(options["bundle"]).read_text(errors="replace")
    except FileNotFoundError:
        pass
    except OSError as error:
        member["error"] = str(error)
    return member
