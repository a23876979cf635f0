"""Reads whether the operating system's time synchronisation and log rotation work.

The site manages these services. So they are not registered like our own units, whose failures make site.yml fail.
"""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path

from ..common import commands
from ..common.file_types import exists
from . import units

_TIME_SERVICES = ("systemd-timesyncd.service", "chrony.service", "ntpsec.service", "openntpd.service")
_LOGROTATE = "logrotate.timer"
_CONTAINER = Path("/run/systemd/container")
_SYNC_GRACE = 900.0  # seconds that a time service gets after its start to reach a time server
_TIMEOUT = 10.0  # s


def read() -> dict[str, bool | None]:
    """Return `rotates_logs` and `clock_synchronised`. A value that is not known is None or missing."""
    facts: dict[str, bool | None] = {}
    with suppress(OSError):
        installed = {name: unit for name, unit in units.show([_LOGROTATE, *_TIME_SERVICES]).items() if unit["UnitFileState"]}
        if timer := installed.pop(_LOGROTATE, None):
            facts["rotates_logs"] = timer["ActiveState"] == "active" and timer["UnitFileState"] != "disabled"
        facts["clock_synchronised"] = _is_synchronised(
            [service for service in installed.values() if service["LoadState"] == "loaded"]
        )
    return facts


def _is_synchronised(services: list[units.Properties]) -> bool | None:
    if not services or exists(_CONTAINER):  # the time service is masked, or this is a container that uses its host's clock
        return None
    started = max(int(service["ExecMainStartTimestampMonotonic"]) for service in services) / 1e6
    if time.monotonic() - started < _SYNC_GRACE:
        return None
    output = commands.run(["timedatectl", "show", "--property=NTPSynchronized", "--value"], _TIMEOUT).stdout
    return {"yes": True, "no": False}.get(output.strip())
