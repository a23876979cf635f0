"""Ties the life of a process to that of its parent. Source: PR_SET_PDEATHSIG(2const)."""

from __future__ import annotations

import ctypes
import os
import signal

_PR_SET_PDEATHSIG = 1  # linux/prctl.h
_LIBC = ctypes.CDLL(None)


def end_with_parent(parent: int, ending: signal.Signals) -> None:
    """Make the kernel send the signal `ending` to this process when its parent, with the process id `parent`, exits."""
    _LIBC.prctl(_PR_SET_PDEATHSIG, ending)
    if os.getppid() != parent:  # the parent has already exited
        os.kill(os.getpid(), ending)
