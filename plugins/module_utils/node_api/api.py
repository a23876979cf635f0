"""A client for this node's API that uses the backup settings and AppRole. That role cannot read users' secrets."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import cached_property
from http import HTTPStatus
from typing import Any

from ..common import http_client
from ..common.api_client import ANY_STATUS
from ..common.backup_errors import BackupError
from . import cluster
from .settings import Member, Settings


class Api:
    """API client that logs in at the first request that needs a token. Each method can raise BackupError.

    It talks to `member`, by default the one on this host.
    """

    def __init__(self, settings: Settings, member: Member | None = None) -> None:
        member = member or next((candidate for candidate in settings.members if candidate.host == settings.host), None)
        if member is None:
            raise BackupError(f"{settings.host} is not a member in the settings of the backups")
        self._client, self.node = cluster.MemberClient(settings, member), member.name
        self.others = [other.name for other in settings.members if other != member]

    def leader(self) -> dict[str, Any]:
        """Return this node's view of the active node: `is_self`, `active_time`, `leader_address`. A sealed node has none."""
        return self.anonymous("GET", "sys/leader")[1]

    def active_since(self) -> str | None:
        """Return when this node became active; None if it is not active."""
        leader = self.leader()
        return str(leader.get("active_time")) if leader.get("is_self") else None

    def anonymous(
        self, method: str, path: str, body: Mapping[str, str] | None = None, *, timeout: float = 0.0
    ) -> tuple[int, dict[str, Any]]:
        """Send a request without a token. Return the status and the content of any response."""
        return self._client.send(method, path, body, accept=ANY_STATUS, timeout=timeout)

    def read(self, path: str) -> dict[str, Any]:
        """Return the `data` of an object; empty if it does not exist."""
        return self._data("GET", path)

    def names(self, path: str) -> list[str]:
        """Return the names of the objects below a path."""
        return list(self._data("LIST", path).get("keys") or ())

    def _data(self, method: str, path: str) -> dict[str, Any]:
        accept = (HTTPStatus.OK, HTTPStatus.NOT_FOUND)
        return self._client.send(method, path, token=self._token, accept=accept)[1].get("data") or {}

    def record(self, path: str) -> dict[str, Any]:
        """Return the record that `store` wrote to a KV path; empty if it does not exist."""
        return unpacked(self.read(path))

    def store(self, path: str, record: Mapping[str, Any]) -> None:
        """Write a record to a KV path, where all nodes can read it."""
        self.write(path, packed(record))

    def write(self, path: str, body: Mapping[str, object]) -> None:
        """Write `body` to an API path."""
        self._client.ask("POST", path, body, token=self._token)

    @cached_property
    def _token(self) -> str:
        return self._client.log_in(cluster.credentials(self._client.settings))


def packed(record: Mapping[str, Any]) -> dict[str, Any]:
    """Return the KV request body for a record, as one string. This keeps the audit log small, which hashes every string."""
    return {"data": {"record": json.dumps(record)}}


def unpacked(data: Mapping[str, Any]) -> dict[str, Any]:
    """Return the record in the `data` of a response; empty if it is missing or damaged, so that its writer replaces it."""
    try:
        return http_client.json_object(str((data.get("data") or {}).get("record")).encode())
    except ValueError:
        return {}
