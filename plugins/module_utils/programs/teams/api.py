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

from ...common import http_client
from ...common.api_client import SUCCESS, ApiClient, Json, approle_credentials
from ...common.file_types import exists

_TIMEOUT = 20.0  # seconds to connect, and to wait for a response


class TeamError(Exception):
    """A job has failed. The message contains no secret."""


class Api(ApiClient):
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
        ca_file = directory / "ca.crt"
        self._trusted = ssl.create_default_context(cafile=ca_file if exists(ca_file) else None)
        try:
            login = approle_credentials(directory)
        except OSError as error:
            raise TeamError(
                f"Login failed: {error}. Run egi.secrets.deploy.teams with OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN set."
            ) from None
        problems = []
        for server in servers:
            self._server = server
            try:
                self._token = self.log_in(login)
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
        missing = [http.client.NOT_FOUND] if method in ("GET", "LIST") else []
        status, content = self.send(method, path, body, token=self._token, accept=(*SUCCESS, *missing))
        if status in missing and content.get("errors"):
            raise self._refusal(method, path, status, content)
        return {} if status in missing else content.get("data") or {}

    def _connect(self) -> http_client.TlsConnection:
        url = urlsplit(self._server["url"])
        name, address = url.hostname or "", self._server.get("address", "")
        if listener := self._server.get("listener"):
            return http_client.OwnServerConnection(name, listener, self._trusted, _TIMEOUT)
        return http_client.TlsConnection(name, url.port, self._trusted, _TIMEOUT, address=address)

    def _content(self, response: http.client.HTTPResponse) -> Json:
        content, self.now = super()._content(response), parsedate_to_datetime(response.headers["Date"])
        return content

    def _no_response(self, method: str, path: str, error: Exception) -> Exception:
        return TeamError(f"{self._server['url']} did not respond to {method} {path}: {error}.")

    def _refusal(self, method: str, path: str, status: int, content: Json) -> Exception:
        return TeamError(f"{self._server['url']} refused {method} {path}: HTTP {status}, {http_client.reasons(content)}.")
