"""Publishes the revisions deployed on this node, so that each node can detect that it has missed a deployment."""

from __future__ import annotations

import json

from ...common import files, operations
from ...node import deployed
from ...node_api.api import Api

RECORD = operations.REVISIONS.data()


def share(api: Api) -> None:
    """Update this node's entry in the cluster, and copy all entries to a file for the health checks.

    If two nodes write at the same time, one entry is lost until the next run of its node. That only delays an alarm.

    Raises:
        BackupError: the cluster does not respond, or refuses this node.
    """
    record, own = api.record(RECORD), deployed.read()["own"]
    if record.get(api.node) != own:
        record[api.node] = own
        api.store(RECORD, record)
    files.write(deployed.SHARED, json.dumps(record), durable=False)
