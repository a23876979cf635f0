"""An API client that logs in with the AppRole of this host."""

from __future__ import annotations

import http.client
import ssl
from collections.abc import Mapping, Sequence
from datetime import datetime
from email.utils import parsedate_to_datetime
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ...common import approle, http_client
from ...common.file_types import exists

_TIMEOUT = 20.0  # seconds to connect, and to wait for a response

Json = dict[str, Any]


class TeamError(Exception):
    """A job has failed. The message contains no secret."""


class Api:
    """An API client for the first server that accepts its login. It never retries, because a timer reruns the program.

    Args:
        directory: has `role-id` and `secret-id`, and `ca.crt` unless the system's CAs are used.
        servers: `url` of each, and the `address` to connect to if that is not its name. The server on this host has a
            `listener` instead.

    Attributes:
        now: the server's time at its last response. This host's clock may be wrong.

    Raises:
        TeamError: this host has no credentials, or no server accepts them.
    """

    now: datetime

    def __init__(self, directory: Path, servers: Sequence[Mapping[str, str]]) -> None:
        ca_file, self._token = directory / "ca.crt", ""
        self._trusted = ssl.create_default_context(cafile=ca_file if exists(ca_file) else None)
        try:
            login = approle.credentials(directory)
        except OSError as error:
            raise TeamError(
                f"Login failed: {error}. Run egi.secrets.deploy.teams with OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN set."
            ) from None
        problems = []
        for server in servers:
            self._server = server
            try:
                self._token = approle.log_in(self._send, login)
            except TeamError as error:
                problems.append(str(error))
            else:
                return
        raise TeamError(" ".join(problems))

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> Json:
        """Return `data` of the response. It is empty if GET or LIST finds nothing.

        Raises:
            TeamError: the server refused the request, or did not respond.
        """
        return self._send(method, path, body).get("data") or {}

    def _send(self, method: str, path: str, body: Mapping[str, Any] | None) -> Json:
        url = urlsplit(self._server["url"])
        name, address, listener = url.hostname or "", self._server.get("address", ""), self._server.get("listener")
        connection = (
            http_client.OwnServerConnection(name, listener, self._trusted, _TIMEOUT)
            if listener
            else http_client.TlsConnection(name, url.port, self._trusted, _TIMEOUT, address=address)
        )
        try:
            with http_client.request(connection, method, http_client.api_path(path), body, token=self._token) as response:
                content = http_client.json_object(response.read())
            self.now = parsedate_to_datetime(response.headers["Date"])
        except http_client.FAILURES as error:
            raise TeamError(f"{self._server['url']} did not respond to {method} {path}: {error}.") from None
        if response.status == http.client.NOT_FOUND and method in ("GET", "LIST") and not content.get("errors"):
            return {}
        if response.status not in (http.client.OK, http.client.NO_CONTENT):
            reasons = http_client.reasons(content)
            raise TeamError(f"{self._server['url']} refused {method} {path}: HTTP {response.status}, {reasons}.")
        return content
