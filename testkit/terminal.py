"""Runs a command in a terminal, so that a test can answer its prompts."""

import os
import re
import select
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

# The tests may run in a background job, which ignores these signals.
LOGIN = """
import os, signal, sys
for name in ("SIGINT", "SIGTSTP", "SIGTTIN", "SIGTTOU"):
    signal.signal(getattr(signal, name), signal.SIG_DFL)
os.login_tty(0)
os.execvp(sys.argv[1], sys.argv[1:])
"""


class Terminal:
    """`shown` is the output that has been read so far."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor, self._position, self.shown = descriptor, 0, ""

    def type(self, text: str) -> None:
        os.write(self._descriptor, text.encode())

    def job_is_waiting(self) -> bool:
        """Return whether the foreground job sleeps in a system call."""
        return "State:\tS" in Path(f"/proc/{os.tcgetpgrp(self._descriptor)}/status").read_text()

    def expect(self, pattern: str) -> re.Match[str]:
        """Wait for output that follows the previous match."""
        while not (found := re.compile(pattern).search(self.shown, self._position)):
            assert select.select([self._descriptor], [], [], 120)[0], f"{pattern!r} does not follow in:\n{self.shown}"
            self.shown += os.read(self._descriptor, 4096).decode(errors="replace")
        self._position = found.end()
        return found


@contextmanager
def in_terminal(command: Sequence[str], variables: Mapping[str, str]) -> Iterator[Terminal]:
    ours, theirs = os.openpty()
    with subprocess.Popen([sys.executable, "-c", LOGIN, *command], stdin=theirs, env=variables) as process:
        try:
            yield Terminal(ours)
        finally:
            process.kill()
            os.close(ours)
            os.close(theirs)
