"""Runs gpg, clevis and tang. Secrets pass only through pipes."""

from __future__ import annotations

from collections.abc import Mapping

from ...common import commands
from .errors import UnsealError

_SECONDS = 60.0  # each needs less than a second, unless the host is busy with its boot
_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"


def run(*command: str, stdin: bytes = b"", variables: Mapping[str, str] | None = None) -> bytes:
    """Return the output of a command. It gets no variable of the caller, such as a proxy.

    Raises:
        UnsealError: it is missing, failed or took too long.
    """
    environment = {"PATH": _PATH, "LC_ALL": "C.UTF-8", **(variables or {})}
    try:
        done = commands.run_bytes(command, _SECONDS, stdin=stdin, environment=environment)
    except TimeoutError as error:
        raise UnsealError(f"{error}.") from None
    except OSError as error:
        raise UnsealError(f"{command[0]} cannot be started ({error.strerror}). Run egi.secrets.site.") from None
    if done.returncode:
        last = done.stderr.decode(errors="replace").strip().rpartition("\n")[2].rstrip(".!")
        raise UnsealError(f"{command[0]} failed: {last or 'no reason given'}.")
    return done.stdout
