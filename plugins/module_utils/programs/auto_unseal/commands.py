"""Runs gpg, clevis and tang. Secrets pass only through pipes."""

from __future__ import annotations

from collections.abc import Mapping

from ...common import commands
from .errors import UnsealError

_TIMEOUT = 60.0  # seconds; a command normally takes under a second, but longer while the host is booting
_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"


def run(*command: str, stdin: bytes = b"", variables: Mapping[str, str] | None = None) -> bytes:
    """Return the output of a command. It inherits no environment variables, such as proxy settings.

    Raises:
        UnsealError: the command is missing, failed or timed out.
    """
    environment = {"PATH": _PATH, "LC_ALL": "C.UTF-8", **(variables or {})}
    try:
        result = commands.run_bytes(command, _TIMEOUT, stdin=stdin, environment=environment)
    except TimeoutError as error:
        raise UnsealError(f"{error}.") from None
    except OSError as error:
        raise UnsealError(f"{command[0]} cannot be started ({error.strerror}). Run egi.secrets.site.") from None
    if result.returncode:
        last_line = result.stderr.decode(errors="replace").strip().rpartition("\n")[2].rstrip(".!")
        raise UnsealError(f"{command[0]} failed: {last_line or 'no reason given'}.")
    return result.stdout
