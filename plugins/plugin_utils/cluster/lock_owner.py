"""Identifies the process of the current ansible-playbook run, and detects whether another run's process has ended.

Process ids are reused, so a process is identified by its id, its start time, the boot of its host, and its pid namespace.

Source: proc(5), proc_pid_stat(5), pid_namespaces(7).
"""

import getpass
import os
import re
import socket
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

_PROC = Path("/proc")
_PROGRAM = "ansible-playbook"


@dataclass(frozen=True)
class Process:
    """A process. The field names are the keys in the lock's JSON.

    Attributes:
        host: name of its host.
        user: its user.
        boot: boot id of that host, and its pid namespace.
        pid: its process id.
        started: its start time, in clock ticks since the boot.
    """

    host: str
    user: str
    boot: str
    pid: int
    started: int

    @property
    def identity(self) -> tuple[str, int, int]:
        """The boot id, process id and start time, which together identify the process."""
        return self.boot, self.pid, self.started


@dataclass(frozen=True)
class ProcEntry:
    """The data of a process in /proc: process id of its parent, start time, arguments, and whether it is a zombie."""

    parent: int
    started: int
    arguments: tuple[str, ...]
    zombie: bool = False


def read_proc(pid: int) -> ProcEntry | None:
    """Return the data of a process in /proc, or None if there is none."""
    try:
        words = (_PROC / str(pid) / "stat").read_text().rpartition(")")[2].split()
        arguments = (_PROC / str(pid) / "cmdline").read_bytes().rstrip(b"\0").split(b"\0")
    except OSError:
        return None
    return ProcEntry(int(words[1]), int(words[19]), tuple(os.fsdecode(each) for each in arguments), words[0] in "ZX")


def playbook_process(pid: int, read: Callable[[int], ProcEntry | None] = read_proc) -> int:
    """Return the process id of the ansible-playbook that started a process.

    The workers of ansible-playbook are forks with the same arguments, so the outermost one counts. If there is no
    ansible-playbook, as in a test, returns the parent.

    Args:
        pid: process id.
        read: reads /proc.
    """
    found, entry = 0, read(pid)
    first = entry.parent if entry else 0
    while entry is not None and entry.parent > 0:
        parent = read(entry.parent)
        if parent is not None and _is_playbook(parent.arguments):
            found = entry.parent
        elif found:
            break
        entry = parent
    return found or first


def _is_playbook(arguments: Sequence[str]) -> bool:
    return any(Path(each).name == _PROGRAM for each in arguments[:3])  # the interpreter and an option may come first


def playbook_of(arguments: Sequence[str]) -> str:
    """Extract the playbook's name from an ansible-playbook command line, as `egi.secrets.*` for this collection's playbooks.

    The other arguments are left out, because they may contain secrets.
    """
    named = [each for each in arguments if re.fullmatch(r"egi\.secrets(\.\w+)+", each)]
    if named:
        return named[0]
    files = [each for each in arguments if each.endswith((".yml", ".yaml")) and not each.startswith(("-", "@"))]
    playbooks = [each for each in files if re.search(r"playbooks/(site\.yml|operate/|deploy/)", each)]
    if playbooks:
        path = Path(playbooks[0].rpartition("playbooks/")[2]).with_suffix("")
        return ".".join(["egi.secrets", *path.parts])
    return Path(files[-1]).name if files else "an unknown playbook"


def this_boot() -> str:
    """Return the boot id and the pid namespace of this process."""
    boot = (_PROC / "sys/kernel/random/boot_id").read_text().strip()
    return f"{boot} {(_PROC / 'self/ns/pid').readlink()}"


def current() -> tuple[Process, str]:
    """Return the process of the current ansible-playbook, and its playbook."""
    pid = playbook_process(os.getpid())
    entry = read_proc(pid)
    started, arguments = (entry.started, entry.arguments) if entry else (0, ())
    return Process(socket.gethostname(), _user(), this_boot(), pid, started), playbook_of(arguments)


def _user() -> str:
    try:
        return getpass.getuser()
    except KeyError, OSError:
        return str(os.getuid())


def ended(process: Process, read: Callable[[int], ProcEntry | None] = read_proc) -> bool:
    """Return whether a process is known to have ended. False for another host or an earlier boot.

    Args:
        process: the process.
        read: reads /proc.
    """
    if process.boot != this_boot():
        return False
    entry = read(process.pid)
    if entry is not None:
        return entry.zombie or entry.started != process.started
    try:  # /proc may hide the processes of other users; a signal finds them
        os.kill(process.pid, 0)
    except ProcessLookupError:
        return True
    except PermissionError:
        return False
    return False
