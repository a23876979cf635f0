"""Downloads a snapshot to the controller. The download gives way to an election: see common/snapshot_download.py."""

import sys
from collections.abc import Sequence
from typing import BinaryIO

from ...module_utils.common import snapshot_download
from ...module_utils.errors import LeadershipError, NodeError
from .api import Api
from .nodes import active_node
from .server import Server


def download_snapshot(server: Server, members: Sequence[Api], target: BinaryIO) -> None:
    """Write a snapshot of the active node to a file.

    Args:
        server: the active node's API, logged in. If another node becomes active, `server` is moved to that node.
        members: APIs of all members.
        target: a file that is open for writing. Its content is replaced.

    Raises:
        SecretsError: no complete snapshot was received.
    """

    def download(patience: float) -> None:
        target.seek(0)
        target.truncate()
        try:
            with snapshot_download.Watch(server.node.name, server.ask_leader, patience) as watch:
                server.download(snapshot_download.PATH, target, watch.attach)
        except snapshot_download.GaveWayError as error:
            sys.stderr.write(f"Waiting for an active node: {error}.\n")
            raise

    def find_leader() -> bool:
        server.move_to(active_node(list(members))[0].node)
        try:
            return bool((server.request("GET", "sys/leader", timeout=snapshot_download.PATIENCE[-1]) or {}).get("is_self"))
        except NodeError:
            return False

    try:
        snapshot_download.with_retries(download, find_leader)
    except snapshot_download.GaveWayError as error:
        raise LeadershipError(
            f"{error}. Check the cluster with egi.secrets.operate.show_status, then run this again."
        ) from None
