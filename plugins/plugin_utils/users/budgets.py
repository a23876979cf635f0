"""Validates the settings of the role `storage_limits`."""

import re
from collections.abc import Iterator, Mapping

from ...module_utils import values

PREFIX = "storage_limits_"
SETTINGS = ("person", "vo", "hourly", "reserve", "audit", "interval", "exceptions")
_LONGEST_INTERVAL = 300
_FOLDER = re.compile(r"users/[^\s/*]+|vos/[a-z0-9._-]+")


def problems(settings: Mapping[str, object]) -> Iterator[str]:
    """Yield a message for each mistake. The keys are those of `SETTINGS`."""
    sizes = {PREFIX + name: value for name, value in settings.items() if name not in ("interval", "exceptions")}
    if not 0 < _number(settings["interval"]) <= _LONGEST_INTERVAL:
        yield f"{PREFIX}interval is {settings['interval']!r}. Write a number of seconds from 1 to {_LONGEST_INTERVAL}."
    if isinstance(exceptions := settings["exceptions"], Mapping):
        sizes |= {f"{PREFIX}exceptions: {folder}": size for folder, size in exceptions.items()}
        for folder in map(str, exceptions):
            if not (_FOLDER.fullmatch(folder) and folder.isprintable()):
                yield f"{PREFIX}exceptions has the folder {folder!a}. Write users/<subject> or vos/<name>."
    else:
        yield f"{PREFIX}exceptions is not a mapping. Write a line such as `vos/vo.access.egi.eu: 2000` for each folder."
    for name, size in sizes.items():
        if _number(size) < 1:
            yield f"{name} is {size!r}. Write a whole number of MB above 0, without a unit."


def _number(value: object) -> int:
    try:
        return values.integer(value)
    except ValueError:
        return 0
