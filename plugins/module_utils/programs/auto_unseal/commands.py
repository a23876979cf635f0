"""Runs gpg, clevis and tang. Secrets pass only through pipes."""

from __future__ import annotations

import os
import signal
import subprocess
from collections.abc import Mapping

from .errors import UnsealError

_SECONDS = 60.0  # each needs less than a second, unless the host is busy with its boot
_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"


def run(*command: str, stdin: bytes = b"", variables: Mapping[str, str] | None = None) -> bytes:
    """Return the output of a command. It gets no variable of the caller, such as a proxy.

    Raises:
        UnsealError: it is missing, failed or took too long.
    """
    pipe, environment = subprocess.PIPE, {"PATH": _PATH, "LC_ALL": "C.UTF-8", **(variables or {})}
    try:
        process = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, env=environment, start_new_session=True)
    except OSError as error:
        raise UnsealError(f"{command[0]} cannot be started ({error.strerror}). Run egi.secrets.site.") from None
    with process:
        try:
            output, errors = process.communicate(stdin, _SECONDS)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)  # clevis is a script, whose children would keep the pipes open
            raise UnsealError(f"{command[0]} did not finish within {_SECONDS:g} s.") from None
    if process.returncode:
        last = errors.decode(errors="replace").strip().rpartition("\n")[2].rstrip(".!")
        raise UnsealError(f"{command[0]} failed: {last or 'no reason given'}.")
    return output
