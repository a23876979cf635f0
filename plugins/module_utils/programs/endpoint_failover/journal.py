"""Writes lines to the system log without blocking: syslog(3) blocks while nothing reads the log."""

from __future__ import annotations

import os
import socket
import sys
import syslog
import time
from collections.abc import Mapping
from contextlib import suppress

SOCKET = "/dev/log"
_SYSLOG_TAG = "endpoint-failover"


def log_event(priority: int, event: str, fields: Mapping[str, str]) -> None:
    """Log an event as one line of key=value pairs. If syslog is unavailable, use standard error, which cron mails.

    Args:
        priority: a priority of syslog.
        event: its type, one word.
        fields: its details.
    """
    text = " ".join([f"event={event}", *(f"{key}={_quoted(value)}" for key, value in fields.items())])
    line = f"<{syslog.LOG_DAEMON | priority}>{time.strftime('%b %e %H:%M:%S')} {_SYSLOG_TAG}[{os.getpid()}]: {text}"
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as log:
            log.setblocking(False)
            log.connect(SOCKET)
            log.send(line.encode())
    except OSError:
        with suppress(OSError):
            sys.stderr.write(f"{text}\n")


def _quoted(text: str) -> str:
    line = "".join(char if char.isprintable() else " " for char in text)
    return line if line and all(char not in ' "=' for char in line) else '"' + line.replace('"', "'") + '"'
