"""Runs a command with a time limit. It gets no terminal, so it cannot wait for user input."""

from __future__ import annotations

import os
import signal
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from subprocess import PIPE, STDOUT, CompletedProcess, Popen, TimeoutExpired


def run_bytes(
    command: Sequence[str | Path],
    seconds: float,
    *,
    stdin: bytes | int = b"",
    environment: Mapping[str, str] | None = None,
    directory: str | None = None,
    merged: bool = False,
) -> CompletedProcess[bytes]:
    """Return the exit status and the output of a command, even if it has failed.

    Args:
        command: the program and its arguments.
        seconds: the timeout, after which the command and its children are killed.
        stdin: its input, or the descriptor of an open file.
        environment: all its variables; None: those of this process.
        directory: its working directory; None: that of this process.
        merged: whether standard error is merged into `stdout`.

    Raises:
        TimeoutError: it took too long. This is an OSError. The message omits the command's arguments and output.
        OSError: it cannot be started.
    """
    source, input_bytes = (stdin, None) if isinstance(stdin, int) else (PIPE, stdin)
    stderr = STDOUT if merged else PIPE
    with Popen(
        command, stdin=source, stdout=PIPE, stderr=stderr, env=environment, cwd=directory, start_new_session=True
    ) as child:
        try:
            output, errors = child.communicate(input_bytes, seconds)
        except BaseException as error:  # including Ctrl-C, which does not reach the child in its own session
            with suppress(ProcessLookupError):
                os.killpg(child.pid, signal.SIGKILL)
            if isinstance(error, TimeoutExpired):
                raise TimeoutError(f"{command[0]} did not finish within {seconds:g} s") from None
            raise
    return CompletedProcess(command, child.returncode, output, errors or b"")


def run(
    command: Sequence[str | Path],
    seconds: float,
    *,
    stdin: str | int = "",
    environment: Mapping[str, str] | None = None,
    directory: str | None = None,
    merged: bool = False,
) -> CompletedProcess[str]:
    """Do the same as `run_bytes` with text. Bytes of the output that are not UTF-8 are replaced."""
    input_bytes = stdin.encode() if isinstance(stdin, str) else stdin
    result = run_bytes(command, seconds, stdin=input_bytes, environment=environment, directory=directory, merged=merged)
    return CompletedProcess(
        command, result.returncode, result.stdout.decode(errors="replace"), result.stderr.decode(errors="replace")
    )
