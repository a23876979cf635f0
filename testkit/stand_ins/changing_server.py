"""A release that damages secrets: the real server behind a proxy that replaces the value of one key in its responses."""

import json
import os
import signal
import socketserver
import subprocess
import sys
from functools import partial
from http.server import BaseHTTPRequestHandler
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.common import http_client, processes

CHANGED = "another value"


def program(file: Path, real: Path, path: str, key: str) -> Path:
    """Write a program that starts like the server. It changes `key` in the responses for `path` and below."""
    root = Path(__file__).resolve().parents[2]
    command = f'{sys.executable} {__file__} "$2" {real} {path} {key}'
    file.write_text(f"#!/bin/sh\nPYTHONPATH={root / 'collections'} exec {command}\n")
    file.chmod(0o755)
    return file


def main(option: str, real: str, path: str, key: str) -> None:
    configuration = Path(option.removeprefix("-config="))
    outer, inner = configuration.with_name("s"), configuration.with_name("real")
    configuration.write_text(configuration.read_text().replace(f'"{outer}"', f'"{inner}"'))
    ends = partial(processes.end_with_parent, os.getpid(), signal.SIGKILL)
    subprocess.Popen([real, "server", option], preexec_fn=ends)  # noqa: PLW1509 - there is no thread yet

    class Proxy(BaseHTTPRequestHandler):
        def forward(self) -> None:
            connection = http_client.UnixConnection(inner, 60)
            connection.request(
                self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0)), self.headers
            )
            response = connection.getresponse()
            content = response.read()
            if self.path.startswith(f"/v1/{path}") and key in ((parsed := json.loads(content or "{}")).get("data") or {}):
                content = json.dumps(parsed | {"data": parsed["data"] | {key: CHANGED}}).encode()
            self.send_response_only(response.status)
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_LIST = do_POST = do_PUT = do_DELETE = forward  # noqa: N815 - http.server's names

    socketserver.ThreadingUnixStreamServer(str(outer), Proxy).serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])
