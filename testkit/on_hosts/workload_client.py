"""Load generator: concurrent clients ("lanes") write and read secrets, and print the result of each request.

Runs on a VM of the lab with the VM's python3, and needs only the standard library.

A lane sends its requests to one target, a node or a generic name, one after the other at a constant rate. It reads one of
its keys, writes a new value to it, and reads a key: the same one, or one of another lane. KV version 1 has no versions, so
a lost write can only be found until the key is overwritten. Therefore a key is only overwritten after a successful read.

A lane reuses its connection to a node. If the target is a generic name, it resolves and connects for each request.

A `patient` lane retries a failed request after a second. A retried write has a new value, because the first one may still
take effect (see history.py). Other lanes continue at their rate, which shows outages of less than a second. They only read
before they write.

Input: a line of JSON, {"lanes": [arguments of each `Lane`], "ca" (PEM), "path" (a folder of KV version 1, below /v1/),
"token", "rate" (writes per second and lane), "timeout" (s)}. The lanes stop when standard input is closed. Then each
patient lane reads all keys once more. Output: a line of JSON for each request, see `Result`. The exit status is 1 if a lane
failed with an exception, which is printed to standard error.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import ssl
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterable, Sequence
from dataclasses import asdict, dataclass
from itertools import count, product

RETRY_AFTER = 1.0
KEYS = 4
SEALED, NOT_FOUND, INTERNAL = 503, 404, 500
OK = range(200, 300)
NO_VALUE = "no value: "  # no lane writes values with this prefix
LAST_READS = 60.0  # seconds for all reads at the end, because nodes may still be starting


@dataclass
class Result:
    """Result of a request.

    Args:
        lane: label of the lane.
        kind: write or read.
        key: key of the secret.
        value: the value that was written or read. None: no such secret, or no response.
        begin: monotonic time of the request, in seconds.
        end: monotonic time of its response or timeout, in seconds.
        outcome: done; refused: certainly not carried out; unknown.
        address: the server's IP address.
        error: reason why it was not done.
        retry: whether it is the second attempt.
        place: node or generic name that the lane uses.
        patient: whether the lane retries failed requests.
        last: whether it is one of the reads at the end.
    """

    lane: str
    kind: str
    key: str
    value: str | None
    begin: float
    end: float = 0.0
    outcome: str = "unknown"
    address: str = ""
    error: str = ""
    retry: bool = False
    place: str = ""
    patient: bool = True
    last: bool = False


def keys(labels: Iterable[str]) -> list[str]:
    """Return the keys of all lanes, ordered so that consecutive keys belong to different lanes."""
    return [f"{label}-{number}" for number, label in product(range(KEYS), labels)]


class Lane:
    """One client of the workload. It sends sequential requests to one node or generic name.

    Args:
        label: name of the lane, and prefix of its keys.
        host: name in the server's certificate.
        port: TCP port.
        address: the server's IP address. If empty, `host` is resolved for each request.
        place: name of the node or generic name in the results. Empty: the label.
        patient: whether it repeats failed requests, and reads the keys of other lanes.
    """

    def __init__(
        self,
        common: Workload,
        *,
        label: str,
        host: str,
        port: int,
        address: str = "",
        place: str = "",
        patient: bool = True,
    ) -> None:
        self.label = label
        self.patient = patient
        self._place = place or label
        self._keys = keys([label])
        self._common = common
        self._host = host
        self._port = port
        self._address = address
        self._connection: http.client.HTTPSConnection | None = None

    def work(self, turn: int) -> None:
        """Write the next key. If `patient` is set, retry a failed write once, and then read a key."""
        key = self._keys[turn % KEYS]
        value = f"{self.label}:{turn}:{os.getpid()}"
        written = self._write_over(key, value)
        if not self.patient:
            return
        if not written:
            time.sleep(RETRY_AFTER)
            self._write_over(key, f"{value}:again", retry=True)
        # Read back every second write. The pattern shifts in each round, so that every key gets its turn.
        self.read(key if (turn + turn // KEYS) % 2 else self._common.keys[turn // 2 % len(self._common.keys)])

    def _write_over(self, key: str, value: str, *, retry: bool = False) -> bool:
        """Overwrite a key only after reading it successfully, because overwriting would hide an earlier lost write."""
        read = self._request("read", key, None, retry=retry)
        return read.outcome == "done" and self._request("write", key, value, retry=retry).outcome == "done"

    def read(self, key: str, *, last: bool = False) -> Result:
        """Read a key. If that fails, retry after a second."""
        result = self._request("read", key, None, last=last)
        if result.outcome != "done":
            time.sleep(RETRY_AFTER)
            result = self._request("read", key, None, retry=True, last=last)
        return result

    def read_all(self, deadline: float) -> None:
        """Read the keys of all clients. Retry failed reads until the deadline."""
        for key in self._common.keys:
            while self.read(key, last=True).outcome != "done":
                if time.monotonic() >= deadline:
                    return

    def _request(self, kind: str, key: str, value: str | None, *, retry: bool = False, last: bool = False) -> Result:
        result = Result(self.label, kind, key, value, time.monotonic(), retry=retry, last=last)
        result.place, result.patient = self._place, self.patient
        sent = False
        try:
            connection = self._connected(result)
            sent = True
            result.outcome, result.value, result.error = self._exchange(connection, key, value)
            if not self._address or connection.sock is None:  # the server has closed it
                self._drop()
        except (OSError, http.client.HTTPException, ValueError) as error:
            self._drop()
            result.error = f"{type(error).__name__}: {error}"[:120]
            result.outcome = "unknown" if sent else "refused"
        result.end = time.monotonic()
        self._common.print_result(result)
        return result

    def _connected(self, result: Result) -> http.client.HTTPSConnection:
        result.address = self._address or str(
            socket.getaddrinfo(self._host, self._port, socket.AF_INET, socket.SOCK_STREAM)[0][4][0]
        )
        if self._connection is None:
            raw = socket.create_connection((result.address, self._port), timeout=self._common.timeout)
            try:
                raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                secured = self._common.trust.wrap_socket(raw, server_hostname=self._host)
            except BaseException:
                raw.close()
                raise
            self._connection = http.client.HTTPSConnection(
                self._host, self._port, timeout=self._common.timeout, context=self._common.trust
            )
            self._connection.auto_open = 0  # an automatic reconnect would resolve the name again
            self._connection.sock = secured
        return self._connection

    def _exchange(self, connection: http.client.HTTPSConnection, key: str, value: str | None) -> tuple[str, str | None, str]:
        headers = {"X-Vault-Token": self._common.token}
        path = f"/v1/{self._common.path}/{key}"
        if value is None:
            connection.request("GET", path, headers=headers)
        else:
            connection.request("PUT", path, json.dumps({"value": value}), headers)
        response = connection.getresponse()
        text = response.read()
        if response.status in OK:
            return "done", value if value is not None else value_in(text), ""
        if value is None and response.status == NOT_FOUND:
            return "done", None, ""
        # After an internal error, the write may or may not have taken effect.
        outcome = "refused" if response.status < INTERNAL or response.status == SEALED else "unknown"
        return outcome, value, f"HTTP {response.status}"

    def _drop(self) -> None:
        if self._connection is not None:
            with contextlib.suppress(OSError):
                self._connection.close()
        self._connection = None


def value_in(text: bytes) -> str:
    """Return the secret's value from a response body, or a placeholder that history.py reports as never written."""
    try:
        return str(json.loads(text)["data"]["value"])
    except (ValueError, LookupError, TypeError):
        return f"{NO_VALUE}{text[:80]!r}"


class Workload:
    """All lanes, and their common settings.

    Args:
        lanes: keyword arguments of each `Lane`.
        ca: CA of the servers' certificates, as PEM.
        path: the folder's path below /v1/.
        token: token of the user.
        rate: writes per second and lane.
        timeout: seconds for a request.
    """

    def __init__(
        self, *, lanes: Sequence[dict[str, object]], ca: str, path: str, token: str, rate: float, timeout: float
    ) -> None:
        self.trust = ssl.create_default_context(cadata=ca)
        self.path = path
        self.token = token
        self.timeout = timeout
        self._interval = 1 / rate
        self._output_lock = threading.Lock()
        self._ended = threading.Event()
        self.keys = keys(str(each["label"]) for each in lanes)
        self.lanes = [Lane(self, **each) for each in lanes]  # type: ignore[arg-type]

    def print_result(self, result: Result) -> None:
        """Print the result of a request."""
        line = json.dumps(asdict(result))
        with self._output_lock:
            sys.stdout.write(line + "\n")
            sys.stdout.flush()

    def run(self) -> list[str]:
        """Run the lanes until `end` is called, then read all keys once more. Return the lanes that failed."""
        broken = self._together(self._keep_working, self.lanes)
        deadline = time.monotonic() + LAST_READS
        return broken + self._together(lambda lane: lane.read_all(deadline), [lane for lane in self.lanes if lane.patient])

    def end(self) -> None:
        """Stop the lanes after their current requests."""
        self._ended.set()

    def _keep_working(self, lane: Lane) -> None:
        began, number = time.monotonic(), 0
        for turn in count():
            if self._ended.wait(max(0.0, began + number * self._interval - time.monotonic())):
                return
            lane.work(turn)
            # After a delay, continue at the same rate. Do not catch up.
            number = max(number + 1, int((time.monotonic() - began) / self._interval))

    @staticmethod
    def _together(work: Callable[[Lane], None], lanes: Sequence[Lane]) -> list[str]:
        broken = []

        def one(lane: Lane) -> None:
            try:
                work(lane)
            except Exception:
                broken.append(lane.label)
                sys.stderr.write(f"{lane.label} broke down: {traceback.format_exc(limit=-3)}")

        threads = [threading.Thread(target=one, args=(lane,), daemon=True) for lane in lanes]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return broken


def main() -> None:
    """Run until standard input is closed."""
    workload = Workload(**json.loads(sys.stdin.readline()))

    def wait_for_the_end() -> None:
        sys.stdin.read()
        workload.end()

    threading.Thread(target=wait_for_the_end, daemon=True).start()
    sys.exit(1 if workload.run() else 0)


if __name__ == "__main__":
    main()
