"""Makes chosen requests of `quick_user` fail. All other requests reach the real server."""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import contextmanager
from unittest import mock

from egi_secrets_client.base.transport import LostResponseError, Response, Route

WRITE = ("POST secrets/", "DELETE secrets/")
COPY = ("POST cubbyhole/",)


class SimulatedInterrupt(KeyboardInterrupt):
    """Simulates Ctrl-C for the command without interrupting pytest."""


@contextmanager
def failing(
    requests: tuple[str, ...], fault: int | str, *, times: float = math.inf, applied: bool = False
) -> Iterator[list[str]]:
    """Yield a list that collects the paths of the failed requests.

    Args:
        requests: the beginnings of their method and path.
        fault: an HTTP status, `unreachable`, `lost` for a lost response, or `interrupt`.
        times: how many requests fail.
        applied: the server carries the request out first.
    """
    send, failed = Route._send_once, []

    def send_or_fail(route, request, repeatable):
        if len(failed) >= times or not f"{request.method} {request.path}".startswith(requests):
            return send(route, request, repeatable)
        failed.append(request.path)
        if applied:
            send(route, request, repeatable)
        if isinstance(fault, int):
            return Response(fault, b"{}", "")
        raise {"unreachable": ConnectionRefusedError, "lost": LostResponseError, "interrupt": SimulatedInterrupt}[fault]

    with mock.patch.object(Route, "_send_once", send_or_fail):
        yield failed
