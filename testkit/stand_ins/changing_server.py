"""A release that damages secrets: the real server behind a proxy that changes the secrets in its responses."""

import html
import json
import os
import re
import signal
import socketserver
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.common import http_client, processes

CHANGED = "another value"


def _values(kind: type, change: Callable[[Any], object]) -> Callable[[dict[str, Any]], dict[str, Any]]:
    return lambda data: {key: change(value) if type(value) is kind else value for key, value in data.items()}


FAULTS = {
    "cuts-at-64": _values(str, lambda text: text[:64]),
    "cuts-at-65535": _values(str, lambda text: text[:65535]),
    "makes-numbers": _values(str, lambda text: int(text) if text.isdecimal() else text),
    "makes-booleans": _values(str, lambda text: {"true": True, "false": False}.get(text, text)),
    "rounds-fractions": _values(float, lambda number: round(number, 10)),
    "rounds-integers": _values(int, lambda number: int(float(number))),
    "escapes-html": _values(str, partial(html.escape, quote=False)),
    "expands-variables": _values(str, partial(re.sub, r"\$[A-Z]+", "")),
    "trims-pem": _values(str, lambda text: text.strip() if text.startswith("-----BEGIN") else text),
    "drops-false": lambda data: {key: value for key, value in data.items() if value is not False},
    "drops-zero": lambda data: {key: value for key, value in data.items() if json.dumps(value) != "0"},
    "renames-keys": lambda data: {re.sub("[-.]", "_", key): value for key, value in data.items()},
}


def program(file: Path, real: Path, path: str, fault: str) -> Path:
    """Write a program that starts like the server, and changes the responses for `path` and below.

    `fault` is one of `FAULTS`, or else the key whose value is replaced.
    """
    root = Path(__file__).resolve().parents[2]
    command = f'{sys.executable} {__file__} "$2" {real} {path} {fault}'
    file.write_text(f"#!/bin/sh\nPYTHONPATH={root / 'collections'} exec {command}\n")
    file.chmod(0o755)
    return file


def main(option: str, real: str, path: str, fault: str) -> None:
    configuration = Path(option.removeprefix("-config="))
    outer, inner = configuration.with_name("s"), configuration.with_name("real")
    configuration.write_text(configuration.read_text().replace(f'"{outer}"', f'"{inner}"'))
    ends = partial(processes.end_with_parent, os.getpid(), signal.SIGKILL)
    subprocess.Popen([real, "server", option], preexec_fn=ends)  # noqa: PLW1509 - there is no thread yet
    change = FAULTS.get(fault, lambda data: data | {fault: CHANGED} if fault in data else data)

    class Proxy(BaseHTTPRequestHandler):
        def forward(self) -> None:
            connection = http_client.UnixConnection(inner, 60)
            connection.request(
                self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0)), self.headers
            )
            response = connection.getresponse()
            content = response.read()
            if self.path.startswith(f"/v1/{path}") and (parsed := json.loads(content or "{}")).get("data"):
                content = json.dumps(parsed | {"data": change(parsed["data"])}).encode()
            self.send_response_only(response.status)
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_LIST = do_POST = do_PUT = do_DELETE = forward  # noqa: N815 - http.server's names

    socketserver.ThreadingUnixStreamServer(str(outer), Proxy).serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])
