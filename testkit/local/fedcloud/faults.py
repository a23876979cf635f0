"""Makes chosen requests of `quick_user` fail. All other requests reach the real server."""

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
    """Make matching requests fail, and yield a list that collects their paths.

    Args:
        requests: a request matches if its `METHOD path` starts with one of these prefixes.
        fault: an HTTP status, `unreachable`, `lost` for a lost response, or `interrupt`.
        times: how many requests fail.
        applied: whether the server processes the request before the fault occurs.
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
