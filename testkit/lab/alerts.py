"""The alerts that the lab's monitoring host sends."""

import json
import threading
import time
import urllib.parse
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from testkit.lab.hosts import Lab
from testkit.waiting import wait_for


class Alerts:
    """Alertmanager and Prometheus of a lab."""

    def __init__(self, lab: Lab) -> None:
        self._address = lab.addresses["monitor"]

    def sent(self) -> set[str]:
        """Return the names of the alerts that operators get now, with the node or name that each is about."""
        found = self._get(9093, "/api/v2/alerts?active=true&inhibited=false&silenced=false")
        labels = [each["labels"] for each in found if {"name": "operators"} in each["receivers"]]
        return {" ".join(filter(None, (each["alertname"], each.get("instance")))) for each in labels}

    def query(self, expression: str) -> list[Any]:
        """Return the result of a PromQL expression."""
        response = self._get(9090, f"/api/v1/query?{urllib.parse.urlencode({'query': expression})}")
        return response["data"]["result"]  # type: ignore[no-any-return]

    def wait_for_firing(self, alert: str) -> None:
        """Wait until an alert fires in Prometheus, whether it is sent or not."""
        query = f"ALERTS{{alertname='{alert}', alertstate='firing'}}"
        wait_for(lambda: bool(self.query(query)), 600, f"{alert} in Prometheus")

    def expect(self, *alerts: str, within: float = 300, lasting: float = 30) -> None:
        """Wait until exactly these alerts are being sent, and assert that this stays so for `lasting` seconds."""
        wanted = set(alerts)
        with suppress(AssertionError):  # the assertion below shows the difference
            wait_for(lambda: time.sleep(1) or wanted == self.sent(), within, "the alerts, and the end of others")
        end = time.monotonic() + lasting
        while time.monotonic() < end:
            assert (sent := self.sent()) == wanted, f"Expected the alerts {sorted(wanted)}, but there are {sorted(sent)}."
            time.sleep(2)

    @contextmanager
    def watched(self) -> Iterator[set[str]]:
        """Yield a set that collects all alerts sent during the `with` block."""
        seen: set[str] = set()
        ended = threading.Event()

        def watch() -> None:
            while not ended.wait(2):
                # Ignore errors on a busy machine. The final call below fails if Alertmanager is really down.
                with suppress(OSError):
                    seen.update(self.sent())

        thread = threading.Thread(target=watch)
        thread.start()
        try:
            yield seen
        finally:
            ended.set()
            thread.join()
        assert self.query('up{job="secrets"} == 1'), "Prometheus reads no node, so it could not send alerts"
        seen.update(self.sent())

    def _get(self, port: int, path: str) -> Any:
        with urllib.request.urlopen(f"http://{self._address}:{port}{path}", timeout=60) as response:
            return json.load(response)
