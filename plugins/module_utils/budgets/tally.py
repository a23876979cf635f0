"""Counts the bytes that each user has sent since this node became active, from its audit log.

All times are by `time.monotonic`, so a wrong date changes no count.
"""

from __future__ import annotations

import hashlib
import json
import re
import sqlite3
import time
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

from ..common import audit_files
from . import rules
from .rules import DAY, GUESSED, HOUR, LIFE, LOCKERS, WRAPPED, Sent
from .settings import MB

Json = Mapping[str, Any]

SMALL = 2000  # bytes: the size of a smaller secret is not kept
_OVERHEAD = 1000  # bytes that each request counts
_ESCAPES = 6  # the server stores a character such as < in six bytes
_COPIES = 5  # of its path, in the records of a wrapped response
_LONGEST_LOGIN, _TEN_YEARS = 768 * 3600, 3650 * 86400
_LATE = 60  # seconds between the time in an entry and its arrival in the file
_MARKS = re.compile(rb'"(operation":"(create|update|delete)"|wrap_info"|path":"auth/(oidc|vo)/oidc/callback")')
_VO_POLICY = re.compile(r"vo-(.+)-write")
_TABLES = """
CREATE TABLE IF NOT EXISTS kept (name PRIMARY KEY, json);
CREATE TABLE IF NOT EXISTS people (entity PRIMARY KEY, folder);
CREATE TABLE IF NOT EXISTS sent (person, place, period, until, size, PRIMARY KEY (person, place, period, until));
CREATE TABLE IF NOT EXISTS guesses (person, place, period, until, size, PRIMARY KEY (person, place, period, until));
CREATE VIEW IF NOT EXISTS counts AS SELECT * FROM sent UNION ALL SELECT * FROM guesses;
CREATE TABLE IF NOT EXISTS uncounted (owner PRIMARY KEY, size);  -- by how much a folder can have grown since the last count
CREATE TABLE IF NOT EXISTS sizes (path PRIMARY KEY, size, only_for, until);  -- of what can be wrapped
CREATE TABLE IF NOT EXISTS writers (vo, entity, seen, PRIMARY KEY (vo, entity));
CREATE TABLE IF NOT EXISTS wrappers (vo, person, seen, PRIMARY KEY (vo, person));
"""


def key(path: str) -> str:
    """Return a short hash of a path, because users can make paths very long."""
    return hashlib.sha256(path.encode(errors="replace")).hexdigest()[:20]


def names_key(folder: str) -> str:
    """Return the key under which the total length of the names in a folder is kept, like the size of a secret."""
    return key(f"names in {folder}")


class Tally:
    """The database of this node.

    Args:
        database: changes are committed by the caller.
        largest: bytes of the largest request that the server accepts.
        look_up: returns the folder of an entity's user, or an empty string.
    """

    def __init__(self, database: sqlite3.Connection, largest: int, look_up: Callable[[str], str]) -> None:
        database.executescript(_TABLES)
        self._run, self._largest, self._look_up = database.execute, largest, look_up

    def kept(self, name: str) -> dict[str, Any]:
        """Return what `keep` has stored; empty if it has not."""
        row = self._run("SELECT json FROM kept WHERE name = ?", [name]).fetchone()
        return json.loads(row[0]) if row else {}

    def keep(self, name: str, value: Json) -> None:
        """Store a value for the next run."""
        self._run("REPLACE INTO kept VALUES (?, ?)", [name, json.dumps(value)])

    def follow(self, audit_file: Path) -> bool:
        """Read the new entries of the audit log. Return whether users have changed something, or were refused.

        The first call counts nothing. Later ones count only entries whose time is since the call before.
        """
        now, date, changed = time.monotonic(), time.time(), False
        log = self.kept("audit") or {"read": None, "offsets": {}}
        since = date - now + (log["read"] or now)
        for entry in audit_files.new_entries(audit_file, log["offsets"], since - 1, [], _MARKS):
            try:
                when = datetime.fromisoformat(entry["time"]).timestamp()
                self._note_writer(entry)
                if log["read"] and since - _LATE < when < time.time() + _LATE:
                    changed |= self._note(entry, now + min(0, when - date))
            except (LookupError, ValueError, TypeError, AttributeError, OverflowError) as error:  # or it stops each run
                print(f"An entry of the audit log at {entry['time']} is not understood: {type(error).__name__}")
        self.keep("audit", log | {"read": now})
        return changed

    def add(self, sent: Sent, until: float) -> None:
        """Add bytes to a count. They expire at `until`."""
        insert = "INSERT INTO guesses" if sent.is_guess else "INSERT INTO sent"
        query = f"{insert} VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET size = size + excluded.size"
        self._run(query, [sent.person, sent.place, sent.period, int(until), sent.size])

    def sent(self) -> list[Sent]:
        """Return the counts that are above the smallest possible limit."""
        self._run("DELETE FROM sent WHERE until <= ?", [time.monotonic()])
        self._run("DELETE FROM guesses WHERE until <= ?", [time.monotonic()])
        query = "SELECT person, place, period, sum(size) FROM counts GROUP BY 1, 2, 3 HAVING sum(size) > ?"
        return [Sent(*row) for row in self._run(query, [MB])]

    def parts(self, sent: Sent) -> list[list[int]]:
        """Return each part of a count: until when it counts, and its bytes."""
        query = "SELECT until, size FROM counts WHERE person = ? AND place = ? AND period = ?"
        return [list(row) for row in self._run(query, [sent.person, sent.place, sent.period])]

    def uncounted(self) -> dict[str, int]:
        """Return by how many bytes each changed folder can have grown since `start_count`."""
        return dict(self._run("SELECT owner, size FROM uncounted"))

    def start_count(self) -> None:
        """Call this before a snapshot is taken."""
        self._run("DELETE FROM uncounted")
        self.keep("unmeasured", {})

    def end_count(self, began: float, sizes: Mapping[str, int]) -> None:
        """Take the sizes of secrets from a snapshot, by `key`. What was written after it began is newer."""
        self._run("DELETE FROM sizes WHERE until <= ?", [began])
        for path, size in sizes.items():
            self._run("INSERT OR IGNORE INTO sizes VALUES (?, ?, '', 0)", [path, size])

    def writers(self) -> list[tuple[str, str]]:
        """Return each VO with an entity that has written to it, or has logged in with write access. Newest first."""
        return self._run("SELECT vo, entity FROM writers ORDER BY seen DESC").fetchall()

    def wrapped_from(self, people: Iterable[str]) -> list[str]:
        """Return the VOs whose secrets these users have wrapped, the latest first."""
        query = "SELECT vo FROM wrappers WHERE person IN (SELECT value FROM json_each(?)) ORDER BY seen DESC"
        return [vo for (vo,) in self._run(query, [json.dumps(list(people))])]

    def _person(self, auth: Json) -> str:
        """Return the folder of the user who sent a request; empty for services and for the roles of operators."""
        if not (entity := auth.get("entity_id")) or {"operator", "configurator"} & set(auth.get("token_policies") or ()):
            return ""
        if not (row := self._run("SELECT folder FROM people WHERE entity = ?", [entity]).fetchone()):
            row = (self._look_up(entity),)
            self._run("INSERT INTO people VALUES (?, ?)", [entity, *row])
        return str(row[0])

    def _note_writer(self, entry: Json) -> None:
        request, login = entry["request"], (entry.get("response") or {}).get("auth") or {}
        vos = [found[1] for found in map(_VO_POLICY.fullmatch, login.get("policies") or ()) if found]
        if request.get("path", "").startswith("secrets/vos/") and _writes(request) and not _refused(entry):
            vos, login = [request["path"].split("/")[2]], entry.get("auth") or {}
        for vo in vos if login.get("entity_id") else ():
            self._run("REPLACE INTO writers VALUES (?, ?, ?)", [vo, login["entity_id"], time.monotonic()])

    def _note(self, entry: Json, when: float) -> bool:
        request, auth = entry["request"], entry.get("auth") or {}
        if _refused(entry):  # after another error, such as a closed connection, the value may be stored
            return "entity_id" in auth  # so a block ends, even if a killed run has not reported it
        path, wrapped = request.get("path", ""), (entry.get("response") or {}).get("wrap_info")
        changes = path.startswith(("secrets/", "cubbyhole/", "auth/token/create")) and request["operation"] != "read"
        if wrapped:
            self._note_wrapped(entry, when, wrapped.get("ttl", 0))
        if changes and _writes(request):
            self._note_write(entry, when)
        elif changes and path.startswith("secrets/"):
            self._grow(rules.folder_of(path), 0)  # a deletion counts for nobody
        return bool(changes or wrapped)

    def _note_write(self, entry: Json, when: float) -> None:
        request, auth, path = entry["request"], entry.get("auth") or {}, entry["request"]["path"]
        length, person = _length(request), self._person(auth)
        size, life = self._largest if length is None else length, float(_LONGEST_LOGIN)
        if path.startswith("secrets/"):
            place, life = rules.folder_of(path), 0
            counts = _OVERHEAD + min(self._largest, len(path.encode(errors="replace")) + _ESCAPES * size)
            self._grow(place, counts)
        else:
            place, counts = LOCKERS, _OVERHEAD + len(path.encode(errors="replace")) + size
            if not path.startswith("cubbyhole/"):  # a new locker. A request that failed has made none
                response = entry.get("response") or {}
                life = life if response.get("wrap_info") else (response.get("auth") or {}).get("token_ttl", 0)
            elif auth.get("token_policies") == ["default"]:  # a login can be renewed, and a locker cannot
                life = auth.get("token_ttl", life)
        self._count(person, place, counts, when, life)
        # A size that is a guess counts only for its writer. A write that may have failed lowers no size.
        only_for = person if length is None or entry.get("error") else ""
        query = "INSERT INTO sizes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET (size, only_for, until) = (?2, ?3, ?4)"
        row = [_stored_at(auth, path), size, only_for, time.monotonic() + life]
        self._run(f"{query} WHERE ?5 OR ?2 > size", [*row, not entry.get("error")])

    def _note_wrapped(self, entry: Json, when: float, life: float) -> None:
        """Count a wrapped response, which the server stores. An estimated size never blocks the reading of secrets."""
        request, auth, path = entry["request"], entry.get("auth") or {}, entry["request"].get("path", "")
        person = self._person(auth)
        size, guessed = self._wrapped_size(request, auth, person)
        if person and guessed and path.startswith("secrets/"):
            # The next snapshot measures it. Only a write makes it unknown again, so it is enough to limit the writes.
            self._count(person, rules.folder_of(path), guessed, when, life)
            self.keep("unmeasured", {"wrapped": True})
        elif guessed:
            self._count(person, GUESSED, guessed, when, life)
        size += _OVERHEAD + _COPIES * len(path.encode(errors="replace")) + len(auth.get("display_name", ""))
        self._count(person, WRAPPED, size, when, life)
        if person and path.startswith("secrets/vos/"):
            self._run("REPLACE INTO wrappers VALUES (?, ?, ?)", [path.split("/")[2], person, when])

    def _wrapped_size(self, request: Json, auth: Json, person: str) -> tuple[int, int]:
        """Return the bytes of a wrapped response that are known, and those that are guessed. The log does not have them."""
        path, operation = request.get("path", ""), request["operation"]
        query = "SELECT size, only_for FROM sizes WHERE path = ? AND only_for IN ('', ?)"
        if _writes(request):  # a response can repeat its request
            return (0, self._largest) if (length := _length(request)) is None else (length, 0)
        if operation != "read" and path.startswith("secrets/"):  # a list: at most all names in its owner's folder
            folder = rules.folder_of(path)
            names, _ = self._run(query, [names_key(folder), person]).fetchone() or (0, "")
            (written,) = self._run("SELECT size FROM uncounted WHERE owner = ?", [folder]).fetchone() or (0,)
            return min(names, self._largest), min(written, self._largest)
        if operation != "read":
            return 0, self._largest
        if row := self._run(query, [_stored_at(auth, path), person]).fetchone():
            size, is_guess = row
            return (0, size) if is_guess else (size, 0)
        return 0, self._largest if path.startswith("cubbyhole/") else 0  # a snapshot has the size of each secret

    def _count(self, person: str, place: str, size: int, when: float, life: float) -> None:
        # Each expiry time needs a row, so these times are rounded. A wrapped response can have any TTL.
        lasting = (life, 3600) if life <= _LONGEST_LOGIN else (min(life, _TEN_YEARS) + _LONGEST_LOGIN, _LONGEST_LOGIN)
        for period in {*rules.periods(place), *([LIFE] if life else [])} if person else ():
            seconds, step = {HOUR: (3600, 60), DAY: (86400, 600), LIFE: lasting}[period]
            self.add(Sent(person, place, period, size), (when + seconds) // step * step)

    def _grow(self, folder: str, size: int) -> None:
        self._run("INSERT INTO uncounted VALUES (?, ?) ON CONFLICT DO UPDATE SET size = size + ?2", [folder, size])


def _writes(request: Json) -> bool:
    return request["operation"] in ("create", "update")


def _refused(entry: Json) -> bool:
    return "permission denied" in str(entry.get("error"))


def _length(request: Json) -> int | None:
    """Return the size of a request's body in bytes; None if it is unknown, as for a chunked request."""
    header = (request.get("headers") or {}).get("content-length", [""])[0]
    return int(header) if re.fullmatch(r"[0-9]{1,10}", header) else None


def _stored_at(auth: Json, path: str) -> str:
    """Return the key in the table `sizes`. Each token has a cubbyhole of its own."""
    return key(f"{auth.get('accessor')}/{path}" if path.startswith("cubbyhole/") else path)
