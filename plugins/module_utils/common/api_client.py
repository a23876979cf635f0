"""The client for the server's API on hosts. It sends a request once, and follows no redirect."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Container, Iterator, Mapping
from contextlib import contextmanager
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path
from typing import Any

from . import http_client
from .http_client import Body

SUCCESS, ANY_STATUS = range(200, 300), range(600)
_LOGIN = "auth/approle/login"

Json = dict[str, Any]
Statuses = Container[int]


class ApiClient(ABC):
    """A subclass says how to connect. It sets `error`, or builds its errors itself, without the token or the body."""

    error: type[Exception]
    name = "The server"  # in messages
    token_timeout = 0.0  # seconds to wait for the response to a request with a token; 0 keeps the connection's timeout

    @abstractmethod
    def _connect(self) -> HTTPConnection:
        """Return the connection for one request, with its timeout."""

    def _no_response(self, _method: str, path: str, error: Exception, /) -> Exception:
        return self.error(f"{self.name} did not answer {path}: {error}")

    def _refusal(self, _method: str, path: str, status: int, content: Json, /) -> Exception:
        return self.error(f"{self.name} refused {path}: HTTP {status}, {http_client.reasons(content)}")

    def _content(self, response: HTTPResponse) -> Json:
        return http_client.json_object(response.read())

    @contextmanager
    def stream(
        self, method: str, path: str, body: Body = None, *, token: str = "", accept: Statuses = SUCCESS, timeout: float = 0
    ) -> Iterator[HTTPResponse]:
        """Send a request to a path below /v1/, and yield the response. `timeout` replaces the seconds to wait for it.

        Raises:
            Exception: the response is missing or damaged, or its status is not in `accept`.
        """
        connection, target = self._connect(), http_client.api_path(path)
        timeout = timeout or (self.token_timeout if token else 0)
        try:
            with http_client.request(connection, method, target, body, token=token, patience=timeout) as response:
                if response.status not in accept:
                    raise self._refusal(method, path, response.status, self._content(response))
                yield response
        except http_client.FAILURES as error:
            raise self._no_response(method, path, error) from None

    def send(
        self, method: str, path: str, body: Body = None, *, token: str = "", accept: Statuses = SUCCESS, timeout: float = 0
    ) -> tuple[int, Json]:
        """Return the status and the JSON object of a response. See `stream`."""
        with self.stream(method, path, body, token=token, accept=accept, timeout=timeout) as response:
            return response.status, self._content(response)

    def ask(self, method: str, path: str, body: Body = None, *, token: str = "") -> Json:
        """Return the JSON object of a successful response. See `stream`."""
        return self.send(method, path, body, token=token)[1]

    def log_in(self, login: Mapping[str, str]) -> str:
        """Return a new token for the result of `approle_credentials`."""
        if not (auth := self.ask("POST", _LOGIN, login).get("auth")):
            raise self._no_response("POST", _LOGIN, ValueError("the answer has no token"))
        return str(auth["client_token"])


def approle_credentials(directory: Path) -> dict[str, str]:
    """Return `role_id` and `secret_id`, from the files `role-id` and `secret-id`. Raise OSError if one cannot be read."""
    return {name.replace("-", "_"): (directory / name).read_text().strip() for name in ("role-id", "secret-id")}
