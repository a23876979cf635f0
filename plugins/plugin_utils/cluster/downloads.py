"""Finds the snapshot downloads that a node is serving, whoever has started them."""

import re
from datetime import datetime

from ...module_utils.common import snapshot_download
from ...module_utils.errors import RefusedError
from ..api.server import FORBIDDEN, Server

_ADDRESS = re.compile(r"[0-9a-fA-F.:\[\]]{1,60}")  # a client can replace it with any text, through X-Forwarded-For


def running(server: Server) -> list[str]:
    """Return the client address and the age of each download, for a message.

    Nothing else may leave this function, because the server also lists the paths that users are requesting. The result is
    empty if the login lacks the permission, as with a policy from an old backup.

    Raises:
        NodeError: the node's requests could not be read.
    """
    try:
        requests = (server.request("GET", "sys/in-flight-req") or {}).values()
    except RefusedError as error:
        if error.status != FORBIDDEN:
            raise
        return []
    now = max(datetime.fromisoformat(request["start_time"]) for request in requests)  # our own request is listed too
    found = []
    for request in requests:
        if (request["request_method"], request["request_path"]) == ("GET", f"/v1/{snapshot_download.PATH}"):
            address, age = request["client_remote_address"], now - datetime.fromisoformat(request["start_time"])
            shown = address if _ADDRESS.fullmatch(address) else "an unknown address"
            found.append(f"{shown} (started {age.total_seconds():.0f} s ago)")
    return sorted(found)
