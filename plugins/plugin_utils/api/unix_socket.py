"""A transport to a temporary server on the controller, through its Unix socket. It never opens a TCP connection."""

import io
from pathlib import Path
from typing import Any

import requests
from hvac.adapters import RawAdapter
from requests.adapters import BaseAdapter

from ...module_utils.common import http_client
from .transport import Node, NoResponseError, Response, TimedOutError, Transport


class SocketTransport(Transport):
    """Sends all requests to one socket. Threads can share it.

    Args:
        node: its name appears in messages. Its address is not used.
        socket: the server's Unix socket.
        timeout: seconds to wait for each response.
    """

    def __init__(self, node: Node, socket: Path, timeout: float) -> None:
        self.node = node
        session = requests.Session()
        session.trust_env = False
        session.mount("https://", _UnixSocket(socket, timeout))
        RawAdapter.__init__(self, node.url, allow_redirects=False, session=session, ignore_exceptions=True)


class _UnixSocket(BaseAdapter):
    def __init__(self, socket: Path, timeout: float) -> None:
        super().__init__()
        self._socket, self._timeout = socket, timeout

    def send(self, request: requests.PreparedRequest, *_args: Any, **_kwargs: Any) -> Response:  # noqa: ANN401
        connection, response = http_client.UnixConnection(self._socket, self._timeout), Response()
        body = request.body if isinstance(request.body, bytes) else None
        token, wrap_ttl = (str(request.headers.get(name, "")) for name in ("X-Vault-Token", "X-Vault-Wrap-TTL"))
        method, path = str(request.method), request.path_url
        try:
            with http_client.request(connection, method, path, body, token=token, wrap_ttl=wrap_ttl) as received:
                response.status_code, response.raw = received.status, io.BytesIO(received.read())
        except TimeoutError as error:
            raise TimedOutError from error
        except http_client.FAILURES as error:
            raise NoResponseError from error
        return response

    def close(self) -> None:
        """Do nothing, because each request closes its connection."""
