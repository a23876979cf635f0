"""An access-control proxy for tang, which has no authentication. Each member's IP address can use only its own keys.

    GET /member         this node's time and last quorum recovery; the caller's key IDs, membership and pause state
    PUT, DELETE /hold   pauses or resumes the caller's auto-unseal: remote_hold.py
    POST /rec/<id>      tang's part of decrypting the caller's key. Neither side can learn the key from it

All other addresses get 403 before their request is read. That tells a former member to stay sealed. If a firewall blocked
the request instead, the former member would conclude only that this host is down.
"""

from __future__ import annotations

import json
import logging
import os
import re
import socket
import socketserver
import time
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

from ...common.file_types import exists
from . import hold, remote_hold, roster, tang
from .errors import DamagedError, UnsealError
from .settings import Settings

log = logging.getLogger(__name__)

_FORBIDDEN_RESPONSE = b"HTTP/1.0 403 Forbidden\r\nContent-Length: 0\r\n\r\n"
_MAX_BODY_BYTES = 2048  # a request has one public key of 250 bytes
_REFUSAL_LOG_INTERVAL = 10.0  # seconds; so that a flood of refusals cannot push key requests out of the journal


class Gate(socketserver.ThreadingTCPServer):
    """The HTTP server in front of tang. Reloads the settings for each connection, so membership changes apply at once."""

    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, file: Path) -> None:
        self.file, self._last_refusal_logged = file, -_REFUSAL_LOG_INTERVAL
        self.started = time.monotonic()
        settings = Settings.load(file)
        self.address_family = socket.AF_INET6 if ":" in settings.address else socket.AF_INET
        super().__init__((settings.address, settings.port), _Handler)

    def server_bind(self) -> None:
        """Bind the socket. On [::], also accept IPv4 connections, as OpenBao and Vault do."""
        if self.address_family == socket.AF_INET6:
            self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        super().server_bind()

    def server_activate(self) -> None:
        """Listen, and notify systemd: sd_notify(3)."""
        super().server_activate()
        if path := os.environ.get("NOTIFY_SOCKET"):
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
                systemd.sendto(b"READY=1", re.sub("^@", "\0", path))

    def verify_request(self, request: Any, client_address: Any) -> bool:  # noqa: ANN401
        """Accept connections only from members."""
        if Settings.load(self.file).member_at(client_address[0]):
            return True
        with suppress(OSError):
            request.send(_FORBIDDEN_RESPONSE, socket.MSG_DONTWAIT)
        if time.monotonic() - self._last_refusal_logged >= _REFUSAL_LOG_INTERVAL:
            self._last_refusal_logged = time.monotonic()
            log.warning("Refused %s, which is not a member.", client_address[0].removeprefix("::ffff:"))
        return False


class _Handler(BaseHTTPRequestHandler):
    server: Gate
    timeout = 10

    def do_GET(self) -> None:
        try:
            status, content = self._handle()
        except DamagedError as error:  # the caller then treats this node as unreachable
            log.error("%s", error)
            status, content = HTTPStatus.SERVICE_UNAVAILABLE, b""
        self._respond(status, content)

    do_POST = do_PUT = do_DELETE = do_GET  # noqa: N815 - the names that http.server calls

    def _handle(self) -> tuple[int, bytes]:
        settings = Settings.load(self.server.file)
        member, length = settings.member_at(self.client_address[0]), self.headers.get("Content-Length", "0")
        if not member or not length.isdecimal() or int(length) > _MAX_BODY_BYTES:
            return HTTPStatus.BAD_REQUEST, b""
        body = self.rfile.read(int(length))
        # A node that was excluded from the cluster helps nobody, because the caller may have been excluded with it.
        if hold.reason(settings.state) == hold.EXCLUDED:
            return HTTPStatus.SERVICE_UNAVAILABLE, b""
        if (self.command, self.path) == ("GET", "/member"):
            listed = roster.is_member(settings, member, time.monotonic() - self.server.started)
            response = {
                "recovered": settings.recovered(),
                "ids": tang.key_ids(settings, member),
                "removed": listed is False,
                "listed": listed is True,
                "held": exists(remote_hold.file(settings, member)),
                "time": time.time(),
            }
            return HTTPStatus.OK, json.dumps(response).encode()
        if self.command in ("PUT", "DELETE") and self.path == "/hold":
            remote_hold.keep(settings, member, held=self.command == "PUT")
            return HTTPStatus.OK, b""
        if self.command != "POST" or not re.fullmatch(r"/rec/[\w-]{1,64}", self.path, re.ASCII):
            return HTTPStatus.NOT_FOUND, b""
        # Raises if the quorum recovery file is damaged, because this node then cannot tell whether the caller was excluded.
        settings.recovered()
        return self._release(settings, member, body)

    def _release(self, settings: Settings, member: str, body: bytes) -> tuple[int, bytes]:
        try:
            status, content = tang.ask(settings, member, "POST", self.path, body)
        except UnsealError as error:
            log.error("%s", error)
            return HTTPStatus.INTERNAL_SERVER_ERROR, b""
        outcome = "Released the key" if status == HTTPStatus.OK else f"Did not release (HTTP {status}) the key"
        log.warning("%s of %s to %s.", outcome, member, self.client_address[0].removeprefix("::ffff:"))
        return status, content

    def _respond(self, status: int, content: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_: object) -> None:
        """Disable the access log, because members poll every few seconds. Key requests are logged separately."""
