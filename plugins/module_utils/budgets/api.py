"""The API of this node, for the quota job. files/policies/egi-secrets-budgets.hcl grants only the permissions it needs."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from typing import Any

from ..common import operations
from ..node_api.api import Api
from ..snapshots import snapshots


class QuotaApi(Api):
    """Adds the requests of the quota job. Its KV entries have plain fields, unlike the packed records of other jobs."""

    def ask(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Return the `data` of a response, or all of it if it has no such field. Empty if there is nothing to read."""
        accept = (HTTPStatus.OK, HTTPStatus.NO_CONTENT, *([HTTPStatus.NOT_FOUND] if method == "GET" else []))
        status, content = self._client.send(method, path, body, token=self._token, accept=accept)
        return {} if status == HTTPStatus.NOT_FOUND else content.get("data", content) or {}

    def entry(self, name: str) -> dict[str, Any]:
        """Return what a node has stored with `store_entry`; empty if none has."""
        return self.ask("GET", operations.BUDGETS.data(name)).get("data") or {}

    def store_entry(self, name: str, content: Mapping[str, Any]) -> None:
        """Store a shared KV entry. Callers must join long lists: OpenBao refuses JSON with over 1,000 strings."""
        self.ask("POST", operations.BUDGETS.data(name), {"data": content})

    def first_sizes(self, sizes: Mapping[str, int]) -> dict[str, int]:
        """Return the baseline sizes of large folders, from the cluster's first measurement. If none exist, store `sizes`."""
        if entry := self.entry("first-sizes"):
            return dict(json.loads(entry["sizes"]))
        self.store_entry("first-sizes", {"sizes": json.dumps(sizes)})
        return dict(sizes)

    def secrets(self, patience: float) -> Iterator[tuple[str, int]]:
        """Yield the API path and size of each secret. They come from a snapshot, so the job never sees a decrypted value.

        See `MemberClient.snapshot` for `patience`, and for the errors.
        """
        if not (mount := self.ask("GET", "sys/mounts").get("secrets/")):
            return  # the mount was deleted, so there are no secrets
        prefix = f"logical/{mount['uuid']}/"
        with self._client.snapshot(self._token, patience) as response:
            for path, size in snapshots.streamed_sizes(response):
                if path.startswith(prefix):
                    yield f"secrets/{path.removeprefix(prefix)}", size

    def log_sizes(self) -> bool:
        """Enable the logging of request sizes in the audit log. Return whether it was disabled."""
        headers = "sys/config/auditing/request-headers"
        logged = self.ask("GET", headers)["headers"].get("content-length") == {"hmac": False}
        if not logged:
            self.ask("POST", f"{headers}/content-length", {"hmac": False})
        return not logged
