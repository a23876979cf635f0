"""Simulates the handover between two checker runs: the old run has exited, and the new one has not yet taken the lock."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from testkit.paths import ROOT

PROGRAM = str(ROOT / "plugins")
_RUN = """
import signal, sys
from pathlib import Path
from module_utils.programs.endpoint_failover.lock import Lock
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
last, Lock._wait_for_holder = Lock(Path(sys.argv[1])), lambda *_: (
    last.__exit__(), print("between", flush=True), print(signal.sigtimedwait([signal.SIGUSR1], 20) is not None)
)
last.take()
Lock(Path(sys.argv[1])).take()
"""


@contextmanager
def between_runs(state_dir: Path) -> Iterator[IO[str]]:
    """Yield the output of the next run. The run prints whether it was asked for a check."""
    command = [sys.executable, "-c", _RUN, str(state_dir)]
    with subprocess.Popen(command, env={"PYTHONPATH": PROGRAM}, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None and process.stdout.readline() == "between\n"
            yield process.stdout
        finally:
            process.kill()
