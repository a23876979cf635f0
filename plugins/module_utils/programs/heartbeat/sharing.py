"""Exchanges the records of the heartbeats through the cluster."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ...backup_base import settings
from ...backup_base.api import Api
from ...backup_base.errors import BackupError
from ...common import background, shapes
from .routing import Record

_RECORDS = "operations/data/health/nodes"
_TIMEOUT = 20.0  # s


def exchange(node: str, record: Record, others: Iterable[str], directory: Path = settings.DIRECTORY) -> dict[str, Record]:
    """Store the record of this node, and return those of the others. `directory` has the backup credentials.

    Raises:
        OSError: the cluster does not respond, or refuses this node.
    """

    def run() -> dict[str, Record]:
        api = Api(settings.load(directory))
        api.store(f"{_RECORDS}/{node}", record)
        records = {name: shapes.parse_or_none(Record, api.record(f"{_RECORDS}/{name}")) for name in others}
        return {name: found for name, found in records.items() if found}  # the rest are reported as not sharing

    try:
        return background.start(run).result(_TIMEOUT)
    except (BackupError, TimeoutError) as error:
        raise OSError(str(error) or f"the cluster has not responded within {_TIMEOUT:g} s") from None
    except (AttributeError, KeyError, TypeError, ValueError):
        raise OSError("the cluster has sent an unexpected response") from None
