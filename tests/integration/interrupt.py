"""Interrupt an operation between two of its requests, as a kill does."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from unittest import mock

from ansible_collections.egi.secrets.plugins.module_utils.reconcile.server import Server


class _Killed(BaseException):
    """Not an Exception, so that the operation does not handle it."""


def interrupted(operation: Callable[[], object], after: int) -> bool:
    """Run an operation against a real server, and end it after a number of changes. It cannot clean up.

    Args:
        operation: uses `Server` in this process.
        after: number of changes that reach the server. The answer to the last one is lost. Logins and logouts do not count.

    Returns:
        Whether it was interrupted. False: it makes fewer changes.
    """
    send, left = Server.request, after

    def request(server: Server, method: str, path: str, *arguments: Any, **more: Any) -> dict[str, Any] | None:
        nonlocal left
        if left <= 0:
            raise _Killed
        answer = send(server, method, path, *arguments, **more)
        if method in ("POST", "PUT", "DELETE") and not path.endswith(("/login", "/revoke-self")):
            left -= 1
        if left <= 0:
            raise _Killed
        return answer

    try:
        with mock.patch.object(Server, "request", request):
            operation()
    except _Killed:
        return True
    return False
