"""Shares each node's health record (its current alarms) with the other nodes, through the cluster's KV store."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ...common import background, operations, shapes
from ...common.backup_errors import BackupError
from ...node_api import settings
from ...node_api.api import Api
from .routing import Record

_TIMEOUT = 20.0  # seconds


def exchange(node: str, record: Record, others: Iterable[str], directory: Path = settings.DIRECTORY) -> dict[str, Record]:
    """Store this node's health record, and return the other nodes'. Log in with the backup credentials in `directory`.

    Raises:
        OSError: the cluster does not respond, or refuses this node.
    """

    def run() -> dict[str, Record]:
        api = Api(settings.load(directory))
        api.store(operations.HEARTBEATS.data(node), record)
        records = {name: shapes.parse_or_none(Record, api.record(operations.HEARTBEATS.data(name))) for name in others}
        # Nodes without a valid record are later reported as not sharing their results.
        return {name: found for name, found in records.items() if found}

    try:
        return background.start(run).result(_TIMEOUT)
    except (BackupError, TimeoutError) as error:
        raise OSError(str(error) or f"the cluster has not responded within {_TIMEOUT:g} s") from None
    except (AttributeError, KeyError, TypeError, ValueError):
        raise OSError("the cluster has sent an unexpected response") from None
