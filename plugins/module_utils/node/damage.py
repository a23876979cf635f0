"""Distinguishes a server that cannot use its data, or cannot start, from a sealed or a stopped one.

The API does not show damage: without vault.db, a server asks for shares like any sealed one, and then never joins. With
a truncated file, it can start, and crash when it reads the missing part.

The data files are bbolt databases. Their first page is described in https://github.com/etcd-io/bbolt,
internal/common/meta.go.
"""

from __future__ import annotations

import errno
import os
import re
import struct
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..common.file_types import is_dir
from .pages import DAMAGED_NODE

DAMAGED, CRASHED = "damaged", "crashed"
Damage = Mapping[str, str]  # `kind` is DAMAGED or CRASHED. `why` continues the text "The server on <node> "

_ABANDON = "docs/runbooks/restore-cluster.md#abandon-a-restore"
_TERM, _KEYRING = b"CurrentTerm", b"core/keyring"
_WRITE_ERRORS = (errno.EROFS, errno.EIO, errno.EPERM)  # a read-only or failed filesystem, or an immutable file
_BLOCK = 1 << 20
_META = struct.Struct("=16xI4xI28xQ")  # magic number, size of a page, number of pages
_BBOLT_MAGIC = 0xED0CDAED
# systemd results that mean a failure, as opposed to a deliberate stop or kill.
_FAILURES = ("exit-code", "core-dump", "oom-kill", "protocol", "resources", "start-limit-hit")
_GO_CRASH_PREFIXES = ("panic: ", "fatal error: ", "[signal ")
# Matches log and audit lines. They are never quoted as a crash reason, because they can contain untrusted text.
_LOG_LINE_RE = re.compile(r"\d{4}-\d\d-\d\dT|\{")
# Many journal lines are needed, because Go prints the stacks of all goroutines after the reason for a crash.
_JOURNAL_LINES, _REASON_LENGTH = 20_000, 400


def of_server(data: str, crash: str) -> Damage | None:
    """Combine the results of `data_problem` and `crash_reason` into a `Damage`; None if both are empty."""
    if data:
        return {"kind": DAMAGED, "why": f"cannot use its data: {data}" + (f". It crashes: {crash}" if crash else "")}
    return {"kind": CRASHED, "why": f"crashes, or fails to start: {crash}"} if crash else None


def by_node(states: Mapping[str, Mapping[str, Any] | None]) -> dict[str, Damage]:
    """Return the damaged nodes, from each node's result of the module node_state."""
    return {name: state["damage"] for name, state in states.items() if state and state.get("damage")}


def damage_message(name: str, damage: Damage) -> str:
    """Return the message about the damage of a node."""
    return f"The server on {name} {damage['why']}. Follow {DAMAGED_NODE}."


def messages(damaged: Mapping[str, Damage], roles: Mapping[str, str]) -> dict[str, str]:
    """Return node → the message about its damage, if that still applies. `roles` has the role that each API reports."""
    return {
        name: damage_message(name, damaged[name]) for name, role in roles.items() if still_applies(damaged.get(name), role)
    }


def still_applies(damage: Damage | None, role: str) -> bool:
    """Return whether damage that was detected earlier is consistent with the role that the node's API reports now."""
    if not damage:
        return False
    return role == "unreachable" if damage["kind"] == CRASHED else role not in ("active", "standby")


def has_raft_data(log: Path) -> bool:
    """Return whether the server was ever a member of a cluster.

    A member writes its current term to the Raft log. A server that was started and has not joined has a file without it.

    Args:
        log: `raft/raft.db` in the server's data directory.

    Raises:
        PermissionError: this process may not read the file.
    """
    try:
        return contains(log, _TERM)
    except PermissionError:
        raise
    except OSError:  # an unreadable disk must not count as empty; `data_problem` reports the error
        return True


def data_problem(log: Path) -> str:
    """Return why a server cannot be unsealed with its files; empty if no reason is known.

    Use the result only while the server does not run Raft, because a joining server writes the log before the keyring.

    Args:
        log: `raft/raft.db` in the server's data directory.
    """
    database = log.parent.parent / "vault.db"
    try:
        if truncated := _truncation_problem(database) or _truncation_problem(log):
            return truncated
        has_keyring, has_term = contains(database, _KEYRING), contains(log, _TERM)
    except PermissionError:  # this process lacks permission, which is not damage
        return ""
    except OSError as error:
        return f"the files in {database.parent} cannot be read ({error.strerror})"
    # That step copies the old data into this directory, and then moves it into place.
    if not has_keyring and is_dir(database.parent / "copy"):
        return f"step 3 of {_ABANDON} has not finished, and must be repeated"
    if has_keyring == has_term:
        return ""
    lost, kept = (database, log) if has_term else (log, database)
    return f"{lost} is missing or has lost its content, although {kept.name} shows that the node was a member"


def write_problem(pid: int, log: Path) -> str:
    """Return why a running server cannot write its data; empty if no reason is known. It writes nothing.

    It opens the files by the server's descriptors, because their paths are read-only in the health checks' sandbox.

    Args:
        pid: the server's process.
        log: `raft/raft.db` in the server's data directory.
    """
    for file, descriptor in _descriptors(pid, (log.name, "vault.db")).items():
        try:
            os.close(os.open(descriptor, os.O_WRONLY | os.O_NONBLOCK))
        except OSError as error:
            if error.errno in _WRITE_ERRORS:
                return f"{file}: {os.strerror(error.errno).lower()}"
    return ""


def _descriptors(pid: int, names: Sequence[str]) -> dict[Path, Path]:
    """Return file → its descriptor in /proc, for the open files of a process that have one of these names."""
    found = {}
    with suppress(OSError):  # the process has ended
        for descriptor in Path(f"/proc/{pid}/fd").iterdir():
            with suppress(FileNotFoundError):  # it was closed
                if (file := descriptor.readlink()).name in names:
                    found[file] = descriptor
    return found


def crash_reason(unit: Mapping[str, object], runner: Callable[[Sequence[str]], str]) -> str:
    """Return why the last run of the server has failed; empty if it runs, or if somebody has stopped it.

    Args:
        unit: result of `state.unit_of`.
        runner: runs a command and returns its output.
    """
    if unit["active"] not in ("failed", "activating") or unit["pid"] or unit["result"] not in _FAILURES:
        return ""
    query = ["journalctl", "--quiet", "--output=cat", f"--lines={_JOURNAL_LINES}", "_TRANSPORT=stdout"]
    printed = runner([*query, f"_SYSTEMD_INVOCATION_ID={unit['invocation']}"]) if unit["invocation"] else ""
    return _extract_crash_reason(printed) or f"systemd reports {unit['result']}"


def _extract_crash_reason(printed: str) -> str:
    lines = [line for line in printed.splitlines() if line.strip() and not _LOG_LINE_RE.match(line)]
    reason = [line for line in lines if line.startswith(_GO_CRASH_PREFIXES)][:2]
    # Without the startup banner (`==> `), the server failed early, and its last lines are the error message.
    if not reason and not any(line.startswith("==> ") for line in lines):
        reason = lines[-3:]
    text = "; ".join(" ".join(line.split()).rstrip(".") for line in reason)
    return "".join(filter(str.isprintable, text))[:_REASON_LENGTH]


def _truncation_problem(file: Path) -> str:
    """Return a message if a bbolt file is shorter than its header says; otherwise an empty string.

    A growing file is never reported, because bbolt extends the file before it updates the page count.
    """
    try:
        with file.open("rb") as handle:
            first, size = handle.read(_META.size), file.stat().st_size
    except FileNotFoundError:
        return ""
    magic, page_size, pages = _META.unpack(first.ljust(_META.size, b"\0"))
    needed = page_size * pages
    return f"{file} is truncated after {size} of {needed} bytes" if magic == _BBOLT_MAGIC and size < needed else ""


def contains(file: Path, text: bytes) -> bool:
    """Return whether a file contains a text. It does not use mmap, with which a bad sector would kill this process."""
    try:
        with file.open("rb") as handle:
            end = b""
            while block := handle.read(_BLOCK):
                if text in end + block:
                    return True
                end = block[-len(text) :]
    except FileNotFoundError:
        pass
    return False
