"""Exchanges the records of the heartbeats through the cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ...backup_base import settings
from ...backup_base.api import Api
from ...backup_base.errors import BackupError
from ...common import background
from .routing import Alarm, Record

_RECORDS = "operations/data/health/nodes"
_TIMEOUT = 20.0  # s


def exchange(node: str, record: Record, others: Iterable[str], directory: Path = settings.DIRECTORY) -> dict[str, Record]:
    """Store the record of this node, and return those of the others. `directory` has the login of the backups.

    Raises:
        OSError: the cluster does not answer, or refuses this node.
    """

    def run() -> dict[str, Record]:
        api = Api(settings.load(directory))
        api.store(f"{_RECORDS}/{node}", record)
        return {name: _parsed(found) for name in others if (found := api.record(f"{_RECORDS}/{name}"))}

    try:
        return background.start(run).result(_TIMEOUT)
    except (BackupError, TimeoutError) as error:
        raise OSError(str(error) or f"the cluster has not answered within {_TIMEOUT:g} s") from None
    except (AttributeError, KeyError, TypeError, ValueError):
        raise OSError(f"a record in {_RECORDS} is damaged") from None


def _parsed(found: Mapping[str, Any]) -> Record:
    alarms = {reason: Alarm(channel=each["channel"], since=float(each["since"])) for reason, each in found["alarms"].items()}
    return Record(time=float(found["time"]), alarms=alarms)
