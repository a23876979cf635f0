"""Observes and limits the requests of the commands."""

from contextlib import contextmanager
from unittest import mock

from egi_secrets_client.base.transport import Route


@contextmanager
def watched_requests(before=lambda _: None):
    """Call `before` with each `METHOD path`. Yield a list of these, each with the number of requests under way."""
    send, seen, under_way = Route._send_once, [], []

    def watch(route, request, repeatable):
        under_way.append(line := f"{request.method} {request.path}")
        seen.append((line, len(under_way)))
        try:
            before(line)
            return send(route, request, repeatable)
        finally:
            under_way.remove(line)

    with mock.patch.object(Route, "_send_once", watch):
        yield seen


def variables_for_port(port):
    return {"VAULT_ADDR": f"https://localhost:{port}", "EGI_SECRETS_NODES": "{0}={0}".format(f"https://localhost:{port}")}


@contextmanager
def one_request_in(user, interval, quota, blocked="0s"):
    root, path = user.service.server.client(), f"sys/quotas/rate-limit/{quota}"
    before = {name: value for name, value in root.read(path).items() if name in ("path", "rate", "interval")}
    root.write(path, before | {"rate": 1, "interval": interval, "block_interval": blocked})
    try:
        yield
    finally:
        root.write(path, before | {"block_interval": "0s"})
