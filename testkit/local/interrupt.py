"""Interrupt an operation between two of its requests, as a kill does.

The clients `Api`, `Server` and `SocketApi` all send their requests through `http.client`, so they are counted there.
"""

import threading
from collections.abc import Callable
from http.client import HTTPConnection, HTTPResponse
from typing import Any
from unittest import mock


class _Killed(BaseException):
    """Not an Exception, so that the operation does not handle it."""


def interrupted(operation: Callable[[], object], after: int, *, logouts: bool = False) -> bool:
    """Run an operation against a real server, and abort it after `after` write requests, without letting it clean up.

    Args:
        operation: sends its requests from this process, in any thread.
        after: number of writes that reach the server, including refused ones. The response to the last one is lost.
            Logins do not count.
        logouts: whether revoke-self counts. Root tokens are revoked with it.

    Returns:
        True if the operation was interrupted, or False if it finished with fewer writes.
    """
    send, receive = HTTPConnection.putrequest, HTTPConnection.getresponse
    ignored = ("/login", "/lookup-accessor", *(() if logouts else ("/revoke-self",)))
    lock, left = threading.Lock(), after
    last: HTTPConnection | None = None

    def putrequest(connection: HTTPConnection, method: str, url: str, *arguments: Any, **more: Any) -> None:
        nonlocal left, last
        with lock:
            if left <= 0:
                raise _Killed
            if method in ("POST", "PUT", "PATCH", "DELETE") and not url.endswith(ignored):
                left -= 1
                last = connection if left == 0 else None
        send(connection, method, url, *arguments, **more)

    def getresponse(connection: HTTPConnection) -> HTTPResponse:
        response = receive(connection)
        if connection is last:
            response.close()
            raise _Killed
        return response

    try:
        with mock.patch.multiple(HTTPConnection, putrequest=putrequest, getresponse=getresponse):
            operation()
    except _Killed:
        return True
    return False
