"""Write and read a secret through the generic name again and again, and print the result of each operation.

Runs on a VM of the lab with the VM's python3, and needs only the standard library. Operations start at fixed intervals,
even if earlier ones have not ended. Each resolves the name again, connects over verified TLS, writes a value and reads it.
If that fails, it tries once more after a second. So one run shows the results of clients with and without a retry.

Input: a line of JSON, {"name", "port", "ca" (PEM), "path" (below /v1/), "token", "interval" (s), "timeout" (s)}. The
program ends when standard input is closed. Output: a line of JSON for each operation, see `Operation`.
"""

from __future__ import annotations

import http.client
import json
import os
import socket
import ssl
import sys
import threading
import time
from dataclasses import asdict, dataclass

RETRY_AFTER = 1.0
OK = range(200, 300)


@dataclass
class Operation:
    """Result of an operation.

    Args:
        at: monotonic time when it started, in seconds.
        took: duration of the first attempt, in seconds.
        address: server of the first attempt. Empty: the name was not resolved.
        error: error of the first attempt. Empty: it succeeded.
        retried: seconds from the start of the operation to the end of the second attempt. 0: there was none.
        retry_address: server of the second attempt.
        retry_error: error of the second attempt. Empty: it succeeded, or there was none.
    """

    at: float
    took: float = 0.0
    address: str = ""
    error: str = ""
    retried: float = 0.0
    retry_address: str = ""
    retry_error: str = ""


class FailedError(Exception):
    """An attempt failed. The message is the reason."""


class Client:
    """Writes and reads a secret through the generic name.

    Args:
        name: the generic name.
        port: TCP port.
        ca: CA of the servers' certificates, as PEM.
        path: the secret's path below /v1/. Each operation appends a number.
        token: token of the user.
        timeout: seconds for a whole attempt.
    """

    def __init__(self, *, name: str, port: int, ca: str, path: str, token: str, timeout: float) -> None:
        self.name = name
        self.port = port
        self.trust = ssl.create_default_context(cadata=ca)
        self.path = path
        self.token = token
        self.timeout = timeout
        self._output_lock = threading.Lock()

    def operate(self, number: int, at: float) -> None:
        """Carry out an operation with its retry, and print the result."""
        operation = Operation(at)
        operation.address, operation.error = self._attempt(number)
        operation.took = time.monotonic() - at
        if operation.error:
            time.sleep(RETRY_AFTER)
            operation.retry_address, operation.retry_error = self._attempt(number)
            operation.retried = time.monotonic() - at
        line = json.dumps(
            {key: round(value, 4) if isinstance(value, float) else value for key, value in asdict(operation).items()}
        )
        with self._output_lock:
            sys.stdout.write(line + "\n")
            sys.stdout.flush()

    def _attempt(self, number: int) -> tuple[str, str]:
        """Write a value and read it back; return the server's address, and why it failed."""
        ends = time.monotonic() + self.timeout
        address = ""
        try:
            address = str(socket.getaddrinfo(self.name, self.port, socket.AF_INET, socket.SOCK_STREAM)[0][4][0])
            self._write_and_read(address, f"/v1/{self.path}-{number % 64}", f"{os.getpid()}-{number}", ends)
        except FailedError as error:
            return address, str(error)
        except (OSError, http.client.HTTPException, ValueError) as error:
            return address, f"{type(error).__name__}: {error}"[:120]
        return address, ""

    def _write_and_read(self, address: str, path: str, value: str, ends: float) -> None:
        connection = http.client.HTTPSConnection(self.name, self.port, context=self.trust)
        raw = socket.create_connection((address, self.port), timeout=_left(ends))
        try:
            raw.settimeout(_left(ends))
            secured = self.trust.wrap_socket(raw, server_hostname=self.name)
        except BaseException:
            raw.close()
            raise
        connection.sock = secured
        try:
            headers = {"X-Vault-Token": self.token}
            secured.settimeout(_left(ends))
            connection.request("PUT", path, json.dumps({"value": value}), headers)
            written = connection.getresponse()
            written.read()
            if written.status not in OK:
                raise FailedError(f"write: HTTP {written.status}")
            secured.settimeout(_left(ends))
            connection.request("GET", path, headers=headers)
            read = connection.getresponse()
            text = read.read()
            if read.status not in OK:
                raise FailedError(f"read: HTTP {read.status}")
            if json.loads(text)["data"]["value"] != value:
                raise FailedError("read: not what was written")
        finally:
            connection.close()


def _left(ends: float) -> float:
    left = ends - time.monotonic()
    if left <= 0:
        raise TimeoutError("timed out")
    return left


def main() -> None:
    """Begin an operation each interval until standard input ends."""
    task = json.loads(sys.stdin.readline())
    interval = float(task.pop("interval"))
    client = Client(**task)
    ended = threading.Event()

    def wait_for_the_end() -> None:
        sys.stdin.read()
        ended.set()

    threading.Thread(target=wait_for_the_end, daemon=True).start()
    begun, number = time.monotonic(), 0
    running: list[threading.Thread] = []
    while not ended.wait(max(0.0, begun + number * interval - time.monotonic())):
        thread = threading.Thread(target=client.operate, args=(number, time.monotonic()), daemon=True)
        thread.start()
        running = [each for each in running if each.is_alive()] + [thread]
        number += 1
    for each in running:  # operations that have started must still print their result
        each.join(2 * client.timeout + RETRY_AFTER + 1)


if __name__ == "__main__":
    main()
