"""A mock heartbeat receiver that records all requests. It follows https://healthchecks.io/docs/http_api/."""

import threading
import time
import uuid
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@dataclass(frozen=True)
class Call:
    """One received heartbeat. `at` is its arrival time on the monotonic clock."""

    check: str
    at: float
    caller: str
    content: bytes


class Receiver(ThreadingHTTPServer):
    """An HTTP server with one secret heartbeat URL (a "check") for each name.

    A request with another method than POST gets HTTP 200, but is ignored.
    """

    def __init__(self, address: str, names: Iterable[str]) -> None:
        super().__init__((address, 0), _Handler)
        self.checks = {f"/ping/{uuid.uuid4()}": name for name in names}
        self.urls = {name: f"http://{address}:{self.server_port}{path}" for path, name in self.checks.items()}
        self.calls: list[Call] = []
        self.reasons: dict[str, str] = {}  # the body of each check's last request, which a notification shows

    def called_since(self, began: float) -> set[str]:
        """Return the checks that have received a heartbeat since the given time."""
        return {each.check for each in self.calls if each.at > began}

    def silent(self, grace: float) -> set[str]:
        """Return the checks that would raise an alarm with this grace time, in seconds."""
        return set(self.urls) - self.called_since(time.monotonic() - grace)


class _Handler(BaseHTTPRequestHandler):
    server: Receiver

    def do_GET(self) -> None:
        content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if (check := self.server.checks.get(self.path)) and self.command == "POST":
            self.server.calls.append(Call(check, time.monotonic(), self.client_address[0], content))
        if check := self.server.checks.get(self.path.removesuffix("/log")):  # that endpoint changes no state
            self.server.reasons[check] = content.decode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"OK" if check else b"OK (not found)")

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *_: object) -> None:
        """Print nothing: the paths are secret."""


@contextmanager
def receiving(address: str, names: Iterable[str]) -> Iterator[Receiver]:
    """Run a receiver at an address of this machine."""
    with Receiver(address, names) as receiver:
        threading.Thread(target=receiver.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        try:
            yield receiver
        finally:
            receiver.shutdown()
