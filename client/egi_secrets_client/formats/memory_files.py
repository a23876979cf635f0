"""Creates files for `run --file` that exist only in memory, and only until this process ends.

The command replaces this process, and may close the descriptors that it inherits, as ssh does. So a second process holds the
files open, and their names are below its /proc/<pid>/fd.
"""

from __future__ import annotations

import ctypes
import os
import signal
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from ..base.messages import ProblemError

# Python from conda has neither os.memfd_create nor os.pidfd_open, and glibc has the second only from 2.36 on.
MFD_CLOEXEC, SYS_PIDFD_OPEN = 1, 434
# Its standard input is a pidfd, which becomes readable when the command has ended. It forks, so that a command that waits
# for all its children does not wait for it. It ignores SIGTERM, so that a service keeps its files while systemd stops it.
HOLDER = """\
import os, select, signal
signal.signal(signal.SIGTERM, signal.SIG_IGN)
if holder := os.fork():
    print(holder)
else:
    os.close(1)
    select.select([0], [], [])
"""
# Process 1 of a container, with all signals blocked. It forwards them to the command, except those that the terminal has
# already sent there, and exits as the command does.
INIT = """\
import os, signal, sys
command = int(sys.argv[1])
while info := signal.sigwaitinfo(signal.valid_signals()):
    if info.si_signo != signal.SIGCHLD and info.si_code <= 0:
        os.kill(command, info.si_signo)
    while (ended := os.waitpid(-1, os.WNOHANG))[0]:
        if ended[0] == command:
            code = os.waitstatus_to_exitcode(ended[1])
            sys.exit(code if code >= 0 else 128 - code)
"""
UNSUPPORTED = (
    "--file needs files in memory, which this system does not offer: {reason}. They need Linux 5.3 or later, with /proc. "
    "To write the value to a disk instead, use `get -o`"
)


def create(count: int, environment: Mapping[str, str]) -> list[Path]:
    """Return the names of new, empty files with mode 0600. `environment` is for the process that holds them."""
    if sys.platform != "linux":
        raise ProblemError(UNSUPPORTED.format(reason="it is not Linux"))
    libc = ctypes.CDLL(None, use_errno=True)
    try:
        if os.getpid() == 1:
            _continue_as_child(environment)
        command = _checked(libc.syscall(SYS_PIDFD_OPEN, os.getpid(), 0))
        files = [_checked(libc.memfd_create(b"secret", MFD_CLOEXEC)) for _ in range(count)]
        for file in files:
            os.fchmod(file, 0o600)
        holder = subprocess.check_output(
            [sys.executable, "-I", "-S", "-c", HOLDER],
            stdin=command,
            stderr=subprocess.DEVNULL,
            pass_fds=files,
            cwd="/",
            env=environment,
            start_new_session=True,  # Ctrl-C is for the command, which may go on
        )
        names = [Path(f"/proc/{int(holder)}/fd/{file}") for file in files]
        # If /proc belongs to another PID namespace, such a name is a file of some other process.
        if not all(os.path.samestat(name.stat(), os.fstat(file)) for name, file in zip(names, files)):
            raise OSError("/proc shows other processes")
    except (OSError, AttributeError, subprocess.CalledProcessError) as error:
        reason = "their process has not started" if isinstance(error, subprocess.CalledProcessError) else error
        raise ProblemError(UNSUPPORTED.format(reason=reason)) from None
    return names


def _continue_as_child(environment: Mapping[str, str]) -> None:
    """Leave process 1 to INIT. That process adopts the holder, so a command in its place could wait for the holder."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    if child := os.fork():
        os.execve(sys.executable, [sys.executable, "-I", "-S", "-c", INIT, str(child)], environment)  # noqa: S606
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _checked(descriptor: int) -> int:
    """Return the result of a system call as a descriptor that is not a standard stream, even if one of these is closed."""
    import fcntl

    if descriptor < 0:
        raise OSError(os.strerror(ctypes.get_errno()))
    moved = fcntl.fcntl(descriptor, fcntl.F_DUPFD_CLOEXEC, 3)
    os.close(descriptor)
    return moved
