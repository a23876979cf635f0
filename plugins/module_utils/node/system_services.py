"""The services of the operating system that ours rely on: time and log rotation.

They belong to the site, so they are not in the register of units, whose faults fail site.yml.
"""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path

from ..common import commands
from . import units

_TIME_SERVICES = ("systemd-timesyncd.service", "chrony.service", "ntpsec.service", "openntpd.service")
_LOGROTATE = "logrotate.timer"
_CONTAINER = Path("/run/systemd/container")
_SYNC_GRACE = 900.0  # s after the start of a time service, in which it may have reached no server yet
_TIMEOUT = 10.0  # s


def read() -> dict[str, bool | None]:
    """Return `rotates_logs` and `clock_synchronised`. A value that is not known is None or missing."""
    facts: dict[str, bool | None] = {}
    with suppress(OSError):
        found = {name: unit for name, unit in units.show([_LOGROTATE, *_TIME_SERVICES]).items() if unit["UnitFileState"]}
        if timer := found.pop(_LOGROTATE, None):
            facts["rotates_logs"] = timer["ActiveState"] == "active" and timer["UnitFileState"] != "disabled"
        facts["clock_synchronised"] = _is_synchronised([each for each in found.values() if each["LoadState"] == "loaded"])
    return facts


def _is_synchronised(services: list[units.Properties]) -> bool | None:
    if not services or _CONTAINER.exists():  # the site has masked it, or the clock belongs to another host
        return None
    started = max(int(each["ExecMainStartTimestampMonotonic"]) for each in services) / 1e6
    if time.monotonic() - started < _SYNC_GRACE:
        return None
    output = commands.run(["timedatectl", "show", "--property=NTPSynchronized", "--value"], _TIMEOUT).stdout
    return {"yes": True, "no": False}.get(output.strip())
