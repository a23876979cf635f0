"""Counts the bytes that each user has sent since this node became active, from its audit log.

All times come from `time.monotonic`, so that a wrong system clock does not affect the counters.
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

SMALL = 2000  # bytes; the sizes of smaller secrets are not recorded
_REQUEST_OVERHEAD_BYTES = 1000  # bytes that are added to the size of each request
_ESCAPE_FACTOR = 6  # worst-case growth from JSON escaping: the server stores a character such as < in six bytes
_PATH_COPIES = 5  # how often the server stores the path of a wrapped response
_MAX_TOKEN_TTL, _TEN_YEARS = 768 * 3600, 3650 * 86400
_MAX_LOG_DELAY = 60  # seconds between the time in an entry and its arrival in the file
_LINE_FILTER = re.compile(rb'"(operation":"(create|update|delete)"|wrap_info"|path":"auth/(oidc|vo)/oidc/callback")')
_VO_WRITE_POLICY_RE = re.compile(r"vo-(.+)-write")
_SCHEMA_SQL = """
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
    """Return the key in the table `sizes` for a folder's listing, whose size is the total length of its secrets' names."""
    return key(f"names in {folder}")


class Tally:
    """The counts of the bytes that users have sent, in this node's SQLite database.

    Args:
        database: changes are committed by the caller.
        largest: bytes of the largest request that the server accepts.
        look_up: returns the folder of an entity's user, or an empty string.
    """

    def __init__(self, database: sqlite3.Connection, largest: int, look_up: Callable[[str], str]) -> None:
        database.executescript(_SCHEMA_SQL)
        self._run, self._largest, self._look_up = database.execute, largest, look_up

    def kept(self, name: str) -> dict[str, Any]:
        """Return the value that `keep` has stored under this name; empty if there is none."""
        row = self._run("SELECT json FROM kept WHERE name = ?", [name]).fetchone()
        return json.loads(row[0]) if row else {}

    def keep(self, name: str, value: Json) -> None:
        """Store a value for the next run."""
        self._run("REPLACE INTO kept VALUES (?, ?)", [name, json.dumps(value)])

    def follow(self, audit_file: Path) -> bool:
        """Read the new entries of the audit log. Return whether users have changed something, or were refused.

        The first call only records the position. Later calls count the entries that are dated after the previous call.
        """
        now, date, changed = time.monotonic(), time.time(), False
        log = self.kept("audit") or {"read": None, "offsets": {}}
        since = date - now + (log["read"] or now)
        for entry in audit_files.new_entries(audit_file, log["offsets"], since - 1, [], _LINE_FILTER):
            try:
                when = datetime.fromisoformat(entry["time"]).timestamp()
                self._record_writer(entry)
                if log["read"] and since - _MAX_LOG_DELAY < when < time.time() + _MAX_LOG_DELAY:
                    changed |= self._record(entry, now + min(0, when - date))
            # One bad entry must not make every run fail.
            except (LookupError, ValueError, TypeError, AttributeError, OverflowError) as error:
                print(f"An entry of the audit log at {entry['time']} is not understood: {type(error).__name__}")
        self.keep("audit", log | {"read": now})
        return changed

    def add(self, sent: Sent, until: float) -> None:
        """Add bytes to a usage counter. They stop counting at the time `until`."""
        insert = "INSERT INTO guesses" if sent.is_guess else "INSERT INTO sent"
        query = f"{insert} VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET size = size + excluded.size"
        self._run(query, [sent.person, sent.place, sent.period, int(until), sent.size])

    def sent(self) -> list[Sent]:
        """Drop expired usage, and return the counters above 1 MB. Smaller ones cannot exceed any limit."""
        self._run("DELETE FROM sent WHERE until <= ?", [time.monotonic()])
        self._run("DELETE FROM guesses WHERE until <= ?", [time.monotonic()])
        query = "SELECT person, place, period, sum(size) FROM counts GROUP BY 1, 2, 3 HAVING sum(size) > ?"
        return [Sent(*row) for row in self._run(query, [MB])]

    def parts(self, sent: Sent) -> list[list[int]]:
        """Return a usage counter broken down by expiry time, as [expiry, bytes] pairs."""
        query = "SELECT until, size FROM counts WHERE person = ? AND place = ? AND period = ?"
        return [list(row) for row in self._run(query, [sent.person, sent.place, sent.period])]

    def uncounted(self) -> dict[str, int]:
        """Return by how many bytes each changed folder can have grown since `start_count`."""
        return dict(self._run("SELECT owner, size FROM uncounted"))

    def start_count(self) -> None:
        """Reset the growth estimates. Call this before a snapshot is taken."""
        self._run("DELETE FROM uncounted")
        self.keep("unmeasured", {})

    def end_count(self, began: float, sizes: Mapping[str, int]) -> None:
        """Store the secrets' sizes from a snapshot, by `key`. Keep the sizes of secrets that were written after `began`."""
        self._run("DELETE FROM sizes WHERE until <= ?", [began])
        for path, size in sizes.items():
            self._run("INSERT OR IGNORE INTO sizes VALUES (?, ?, '', 0)", [path, size])

    def writers(self) -> list[tuple[str, str]]:
        """Return (VO, entity) pairs, newest first, for entities that wrote to a VO or logged in with write access to it."""
        return self._run("SELECT vo, entity FROM writers ORDER BY seen DESC").fetchall()

    def wrapped_from(self, users: Iterable[str]) -> list[str]:
        """Return the VOs whose secrets these users have wrapped, the latest first."""
        query = "SELECT vo FROM wrappers WHERE person IN (SELECT value FROM json_each(?)) ORDER BY seen DESC"
        return [vo for (vo,) in self._run(query, [json.dumps(list(users))])]

    def _user_folder(self, auth: Json) -> str:
        """Return the folder of the user who sent a request; empty for services and for the roles of operators."""
        if not (entity := auth.get("entity_id")) or {"operator", "configurator"} & set(auth.get("token_policies") or ()):
            return ""
        if not (row := self._run("SELECT folder FROM people WHERE entity = ?", [entity]).fetchone()):
            row = (self._look_up(entity),)
            self._run("INSERT INTO people VALUES (?, ?)", [entity, *row])
        return str(row[0])

    def _record_writer(self, entry: Json) -> None:
        request, login = entry["request"], (entry.get("response") or {}).get("auth") or {}
        vos = [match[1] for match in map(_VO_WRITE_POLICY_RE.fullmatch, login.get("policies") or ()) if match]
        if request.get("path", "").startswith("secrets/vos/") and _is_write(request) and not _was_denied(entry):
            vos, login = [request["path"].split("/")[2]], entry.get("auth") or {}
        for vo in vos if login.get("entity_id") else ():
            self._run("REPLACE INTO writers VALUES (?, ?, ?)", [vo, login["entity_id"], time.monotonic()])

    def _record(self, entry: Json, when: float) -> bool:
        request, auth = entry["request"], entry.get("auth") or {}
        if _was_denied(entry):  # skip only denied requests: after any other error, the value may still have been stored
            # Treat a user's denied request as a change, so that the job lifts a stale block that a killed run left behind.
            return "entity_id" in auth
        path, wrapped = request.get("path", ""), (entry.get("response") or {}).get("wrap_info")
        changes = path.startswith(("secrets/", "cubbyhole/", "auth/token/create")) and request["operation"] != "read"
        if wrapped:
            self._record_wrapped(entry, when, wrapped.get("ttl", 0))
        if changes and _is_write(request):
            self._record_write(entry, when)
        elif changes and path.startswith("secrets/"):
            self._add_growth(rules.folder_of(path), 0)  # a deletion does not count towards any limit
        return bool(changes or wrapped)

    def _record_write(self, entry: Json, when: float) -> None:
        request, auth, path = entry["request"], entry.get("auth") or {}, entry["request"]["path"]
        length, user = _content_length(request), self._user_folder(auth)
        size, ttl = self._largest if length is None else length, float(_MAX_TOKEN_TTL)
        if path.startswith("secrets/"):
            place, ttl = rules.folder_of(path), 0
            charged = _REQUEST_OVERHEAD_BYTES + min(
                self._largest, len(path.encode(errors="replace")) + _ESCAPE_FACTOR * size
            )
            self._add_growth(place, charged)
        else:
            place, charged = LOCKERS, _REQUEST_OVERHEAD_BYTES + len(path.encode(errors="replace")) + size
            if not path.startswith("cubbyhole/"):  # a new locker. If the request failed, none was created
                response = entry.get("response") or {}
                ttl = ttl if response.get("wrap_info") else (response.get("auth") or {}).get("token_ttl", 0)
            elif auth.get("token_policies") == ["default"]:  # a locker's TTL is final, but a login token can be renewed
                ttl = auth.get("token_ttl", ttl)
        self._count(user, place, charged, when, ttl)
        # Charge an estimated size only to the user who wrote the secret, not to other readers. A write that may have failed
        # never lowers the recorded size.
        only_for = user if length is None or entry.get("error") else ""
        query = "INSERT INTO sizes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET (size, only_for, until) = (?2, ?3, ?4)"
        row = [_size_key(auth, path), size, only_for, time.monotonic() + ttl]
        self._run(f"{query} WHERE ?5 OR ?2 > size", [*row, not entry.get("error")])

    def _record_wrapped(self, entry: Json, when: float, ttl: float) -> None:
        """Count a wrapped response, which the server stores. An estimated size never blocks the reading of secrets."""
        request, auth, path = entry["request"], entry.get("auth") or {}, entry["request"].get("path", "")
        user = self._user_folder(auth)
        size, guessed = self._wrapped_size(request, auth, user)
        if user and guessed and path.startswith("secrets/"):
            # Charge the estimate to the write limit, so that reads stay possible. That is enough, because the next snapshot
            # measures the secret, and only another write can make its size unknown again.
            self._count(user, rules.folder_of(path), guessed, when, ttl)
            self.keep("unmeasured", {"wrapped": True})
        elif guessed:
            self._count(user, GUESSED, guessed, when, ttl)
        size += (
            _REQUEST_OVERHEAD_BYTES + _PATH_COPIES * len(path.encode(errors="replace")) + len(auth.get("display_name", ""))
        )
        self._count(user, WRAPPED, size, when, ttl)
        if user and path.startswith("secrets/vos/"):
            self._run("REPLACE INTO wrappers VALUES (?, ?, ?)", [path.split("/")[2], user, when])

    def _wrapped_size(self, request: Json, auth: Json, user: str) -> tuple[int, int]:
        """Return the known and the estimated bytes of a wrapped response. The audit log does not record its size."""
        path, operation = request.get("path", ""), request["operation"]
        query = "SELECT size, only_for FROM sizes WHERE path = ? AND only_for IN ('', ?)"
        if _is_write(request):  # the response to a write can echo the request body, so assume the same size
            return (0, self._largest) if (length := _content_length(request)) is None else (length, 0)
        # A listing is at most as large as all names in the user's or VO's folder together.
        if operation != "read" and path.startswith("secrets/"):
            folder = rules.folder_of(path)
            names, _ = self._run(query, [names_key(folder), user]).fetchone() or (0, "")
            (written,) = self._run("SELECT size FROM uncounted WHERE owner = ?", [folder]).fetchone() or (0,)
            return min(names, self._largest), min(written, self._largest)
        if operation != "read":
            return 0, self._largest
        if row := self._run(query, [_size_key(auth, path), user]).fetchone():
            size, is_guess = row
            return (0, size) if is_guess else (size, 0)
        # Without a recorded size, assume the maximum only for lockers. Snapshots record the size of every large secret.
        return 0, self._largest if path.startswith("cubbyhole/") else 0

    def _count(self, user: str, place: str, size: int, when: float, ttl: float) -> None:
        # Round expiry times to limit the number of rows: each needs its own, and a wrapped response can have any TTL.
        lasting = (ttl, 3600) if ttl <= _MAX_TOKEN_TTL else (min(ttl, _TEN_YEARS) + _MAX_TOKEN_TTL, _MAX_TOKEN_TTL)
        for period in {*rules.periods(place), *([LIFE] if ttl else [])} if user else ():
            seconds, step = {HOUR: (3600, 60), DAY: (86400, 600), LIFE: lasting}[period]
            self.add(Sent(user, place, period, size), (when + seconds) // step * step)

    def _add_growth(self, folder: str, size: int) -> None:
        self._run("INSERT INTO uncounted VALUES (?, ?) ON CONFLICT DO UPDATE SET size = size + ?2", [folder, size])


def _is_write(request: Json) -> bool:
    return request["operation"] in ("create", "update")


def _was_denied(entry: Json) -> bool:
    return "permission denied" in str(entry.get("error"))


def _content_length(request: Json) -> int | None:
    """Return the size of a request's body in bytes; None if it is unknown, as for a chunked request."""
    header = (request.get("headers") or {}).get("content-length", [""])[0]
    return int(header) if re.fullmatch(r"[0-9]{1,10}", header) else None


def _size_key(auth: Json, path: str) -> str:
    """Return a path's key in the table `sizes`. Cubbyhole paths are per token, so their key includes the accessor."""
    return key(f"{auth.get('accessor')}/{path}" if path.startswith("cubbyhole/") else path)
