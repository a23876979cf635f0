"""Helpers that run test servers over TLS, with a test CA."""

import http.server
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TypeVar

from testkit.authority import Authority

Server = TypeVar("Server", bound=http.server.HTTPServer)


def context_of(authority: Authority, name: str) -> ssl.SSLContext:
    """Return a server TLS context with a certificate for this name."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.issue(name))
    return context


@contextmanager
def serving(server: Server) -> Iterator[Server]:
    """Run a server in a background thread."""
    with server:
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02})
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()
