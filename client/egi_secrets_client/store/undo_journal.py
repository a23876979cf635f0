"""The local undo journal. For each cached login, it records the undo locker and the paths that have a copy in it.

A journal is an append-only JSON Lines file, so concurrent commands need no lock. It contains neither secret values nor their
hashes.
"""

from __future__ import annotations

import json
import os
import re
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

from ..base.cached_logins import CachedLogin, cached_logins
from ..base.credentials import clean
from ..base.private_files import is_private
from ..base.settings import CONFIG

JOURNALS = CONFIG / "undo"
MARGIN = 60  # stop using a locker this many seconds early, because using an expired token triggers a theft alert
# An import leaves two lines for each secret, and `put` needs only those of its own. So these lines are kept unparsed.
PATH_FIELD = re.compile(rb'"path": ("[^"\\]*(?:\\.[^"\\]*)*")')
MARKS = (b'{"confirm": ', b'{"cancel": ', b'{"reverted": ')


class Change(NamedTuple):
    """A journal entry for one change to a secret.

    Attributes:
        copy: the name of its copy in the locker. Empty if it has none.
        pending: the service has not confirmed the write, so it may not have happened.
        is_undo: a plain `undo` made the change.
        pack: the name of the locker entry that holds the copy together with others. Empty if the copy has its own entry.
        import_id: the import or folder copy that made the change, or an empty string.
    """

    time: float
    path: str
    copy: str
    pending: bool
    is_undo: bool
    pack: str
    import_id: str


class Import(NamedTuple):
    """A journal entry for one run of an import, a folder copy or a deletion. `folder` is the full path of its target."""

    time: float
    id: str
    folder: str


class Journal:
    """The journal of one cached login. Several threads can append to it.

    Attributes:
        locker: the token of its undo locker. Empty if it has none yet.
        size: the bytes that were sent to the locker.
        entries: the number of entries that were sent to the locker.
        stopped: why the locker accepts no more copies, or an empty string.
        attempts: the folders, as `VO:PATH`, whose last import has not begun to write.
        finished: the IDs of the imports that have stored all their secrets.
    """

    def __init__(self, login: CachedLogin) -> None:
        self.login, self.file = login, JOURNALS / login.file.name
        self._lock = threading.RLock()
        self._reset()
        self._load()

    def _reset(self) -> None:
        self.locker, self.size, self.stopped, self._until = "", 0, "", self.login.until
        self.entries = 0
        self._changes: dict[bytes, list[bytes]] = {}  # the lines for each path, which is in JSON
        self._imports: list[Import] = []
        self.attempts: set[str | None] = set()
        self.finished: set[str | None] = set()
        self._marks: set[bytes] = set()
        self._position, self._is_cut = 0, False

    def _load(self) -> None:
        """Read only the lines that are new since the last call, because an import appends thousands."""
        if self._is_cut:  # another command may have completed the last line
            self._reset()
        try:
            if not is_private(self.file):
                self.stopped, self._until = f"another user can read {self.file}. Run: fedcloud secret logout", 0
            with self.file.open("rb") as file:
                file.seek(self._position)
                content = file.read()
        except OSError:
            return
        self._position += len(content)
        self._is_cut = content[-1:] not in (b"", b"\n")
        for line in content.splitlines():
            if line.startswith(MARKS):
                self._marks.add(line)
            elif path := PATH_FIELD.search(line):
                self._changes.setdefault(path[1], []).append(line)
            else:
                self._parse(line)

    def _parse(self, line: bytes) -> None:
        with suppress(ValueError, KeyError, TypeError):  # skip a line that was truncated, for example by a full disk
            event = dict(json.loads(line))
            self.locker = self.locker or clean(event.get("locker", ""))
            self.stopped = self.stopped or str(event.get("stopped", ""))
            self.size += (size := int(event.get("size", 0)))
            self.entries += size > 0
            self._until = min(self._until, float(event.get("until", self._until)))
            if "folder" in event:
                self._imports.append(Import(float(event["time"]), str(event["import"]), str(event["folder"])))
            self.attempts.add(event.get("attempt"))
            self.attempts.discard(event.get("began"))
            self.finished.add(event.get("finished"))

    def has(self, **mark: object) -> bool:
        """Return whether a mark is recorded.

        `confirm` and `cancel` have the time of a change. `reverted` has the name of a copy that `undo --recursive` restored.
        """
        with self._lock:
            return json.dumps(mark).encode() in self._marks

    def _changes_in(self, lines: Iterable[bytes]) -> Iterator[Change]:
        for line in lines:
            with suppress(ValueError, KeyError, TypeError):  # a truncated line
                event = dict(json.loads(line))
                if not self.has(cancel=event["time"]):
                    flags = bool(event.get("pending")) and not self.has(confirm=event["time"]), bool(event.get("undo"))
                    names = str(event.get("pack", "")), str(event.get("import", ""))
                    yield Change(float(event["time"]), str(event["path"]), str(event["copy"]), *flags, *names)

    def changes_of(self, path: str) -> list[Change]:
        """Return the recorded changes of a full path, oldest first."""
        with self._lock:
            return list(self._changes_in(self._changes.get(json.dumps(path).encode(), ())))

    def changes_of_import(self, import_id: str) -> list[Change]:
        """Return the recorded changes of an import."""
        lines = (line for lines in self._changes.values() for line in lines)
        return [change for change in self._changes_in(lines) if change.import_id == import_id]

    @property
    def imports(self) -> list[Import]:
        """The runs of imports, except those that are known to have changed nothing."""
        return [run for run in self._imports if not self.has(cancel=run.time)]

    @property
    def usable_until(self) -> float:
        """The time until which the copies can be restored."""
        return self._until - MARGIN

    @property
    def has_expired(self) -> bool:
        """Whether the undo locker has expired, or is too close to its expiry to be used."""
        return time.time() > self.usable_until

    def append(self, **event: object) -> None:
        """Add a line, and read what other commands have added. Raises OSError."""
        JOURNALS.mkdir(0o700, exist_ok=True)
        with self._lock:
            with os.fdopen(os.open(self.file, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600), "w") as file:
                file.write("\n" * self._is_cut + f"{json.dumps(event)}\n")
            self._load()


def record(journal: Journal | None, **event: object) -> None:
    """Append an event to a journal, ignoring write errors.

    This is safe, because `undo` also compares the secret with the copy.
    """
    if journal:
        with suppress(OSError):
            journal.append(**event)


def remove_unused_journals() -> None:
    """Delete the journals of logins that are no longer cached."""
    with suppress(OSError):
        for name in {file.name for file in JOURNALS.glob("*.jsonl")} - {login.file.name for login in cached_logins()}:
            (JOURNALS / name).unlink(missing_ok=True)
