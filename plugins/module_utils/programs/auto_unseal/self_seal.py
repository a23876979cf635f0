"""Restarts a server that has sealed itself because it was elected without the current encryption key.

Its data contains that key, so a new process loads it when it is unsealed. See node/missing_key.py.
"""

from __future__ import annotations

import json
import logging
import time
from collections.abc import Sequence
from contextlib import suppress

from ...common import commands, files
from ...common.file_types import exists
from ...node import missing_key
from . import hold
from .errors import DamagedError, UnsealError
from .settings import Settings

log = logging.getLogger(__name__)

_SERVER_UNITS = ("openbao.service", "vault.service")
_QUERY_TIMEOUT = 10.0  # seconds
_SYNC_TIMEOUT = 2.0  # seconds; short, because the pause after a person's seal is stored only afterwards
_RESTART_TIMEOUT = 150.0  # seconds; more than systemd allows for the stop and the start
_REPEAT_WINDOW = 3600.0  # seconds; if the server seals itself again in this time, the restart has not helped


def restart(settings: Settings, pid: int) -> bool:
    """Restart the sealed server `pid` if it has sealed itself, and may be restarted. Return whether it was restarted.

    If anything cannot be read, the result is False, because a person may have sealed the server.
    """
    try:
        unit, invocation = _unit_of(pid)
        if not unit or not _has_sealed_itself(invocation):
            return False
        log.warning("The server has sealed itself, because it lacked the encryption key.")
        repeated = _record_seal(settings, pid)
        if repeated or hold.reason(settings.state) or exists(settings.rollback):
            return False
        # Unlike `restart`, this does not start a server that an operator or the checker has just stopped.
        result = commands.run(["systemctl", "try-restart", unit], _RESTART_TIMEOUT)
    except (UnsealError, OSError) as error:
        log.error("The sealed server is not restarted: %s", error)
        return False
    if result.returncode:
        log.error("The restart of %s has failed: %s", unit, result.stderr.strip())
        return False
    log.warning("Restarted the server, so that it loads the key.")
    return True


def _unit_of(pid: int) -> tuple[str, str]:
    """Return the systemd unit whose main process is `pid`, and its invocation ID; empty strings if there is none."""
    for unit in _SERVER_UNITS:
        lines = _output(["systemctl", "show", "--property=MainPID,InvocationID", unit]).splitlines()
        properties = dict(line.partition("=")[::2] for line in lines)
        if properties.get("MainPID") == str(pid):
            return unit, properties.get("InvocationID", "")
    return "", ""


def _has_sealed_itself(invocation: str) -> bool:
    # The server logs the reason just before it seals itself, so journald may not have stored the line yet.
    with suppress(TimeoutError):
        commands.run(["journalctl", "--sync"], _SYNC_TIMEOUT)
    return missing_key.has_sealed_itself(invocation, _output)


def _record_seal(settings: Settings, pid: int) -> bool:
    """Record that the server has sealed itself. Return whether this process did so before, or another one recently.

    The line stays in the journal of a process that operators unseal. It must not explain a later seal by a person.
    """
    file, now = settings.runtime / "self-seal.json", time.monotonic()
    last = files.read_json(file, DamagedError, pid=int, time=float)
    files.write(file, json.dumps({"pid": pid, "time": now}))
    return bool(last) and (last["pid"] == pid or now - last["time"] < _REPEAT_WINDOW)


def _output(command: Sequence[str]) -> str:
    return commands.run(command, _QUERY_TIMEOUT).stdout
