"""Searches the audit log of a node.

One day's log can reach 1 GB, mostly from the failover checkers' test writes. So lines are searched as bytes, and only
matches are parsed.

Format: https://openbao.org/docs/audit/. This module never returns a value, a token or their HMACs.
OpenBao begins an entry with its time. HashiCorp Vault 2 sorts the keys, so the time is near the end.
"""

from __future__ import annotations

import hashlib
import heapq
import json
import os
import re
from collections import Counter, OrderedDict
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import islice
from pathlib import Path
from typing import Any

from ..common import audit_files
from ..values import SHORTENED

Json = Mapping[str, Any]

MAX_TOKEN_USES = 50_000  # per search, because all results are kept in memory and sent to the controller
# Memory limit: the most damaged lines, and the most refused requests awaiting a response, that a search remembers.
_MAX_TRACKED = 10_000
OTHERS = "(others)"
_COUNTED_FIELDS = ("person", "operation", "address", "outcome", "path")
_MAX_VALUES = 1000
_FORMAT_ERRORS = (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError)
_TIME = rb'"time":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?Z","type":"re(?:quest|sponse)"'
_TIME_AT_START_RE, _TIME_AT_END_RE = re.compile(b"{" + _TIME), re.compile(_TIME + b"}$")
_TAIL_BYTES = 80  # bytes at the end of a line that are searched for `_TIME_AT_END_RE`
_READ_OPERATIONS = ("read", "list", "scan", "help", "login")  # prefixes of the operations that change nothing
_LOGIN_PATH_SUFFIXES = ("/login", "/oidc/callback")
_NAMED_LOGIN = re.compile("auth/.+/(roles?|users|groups|certs)/login$")  # an object with that name, not a login
# Polled during a device login. The log does not show whether a poll without a token is pending or was refused.
_POLL = "/oidc/poll"
_UNWRAP_PATHS = ("sys/wrapping/unwrap", "sys/wrapping/rewrap")
_SECRET_PATHS = ("secrets/", "teams/data/", "team_keys/decrypt/")
_CERTIFICATE = re.compile("teams/data/[^/]+/keys/")  # the certificate of a signing key, which is public
# Wrapping tokens for these paths are not tracked, because they are reusable and the log does not show that.
_APPROVAL_PATHS = ("teams/data/", "team_keys/decrypt/")
_TOKEN_ENTRY_MARKERS = (b'"wrap_info":', b'"path":"cubbyhole/', b'"path":"sys/wrapping/', b'"path":"auth/token/')


@dataclass(frozen=True)
class Search:
    """The filter for a search of the audit log.

    Attributes:
        paths: these paths and everything below them; empty: all.
        person: subject at Check-in, entity id, name of a service, or `root`; empty: all.
        changes: leave out reads and logins.
        refused: only requests that failed.
        rotate: only requests in which somebody got or sent the value of a secret, and only the first one for each secret.
        methods: paths of the auth methods that have a dash. A display name is <path>-<subject>, and both can have dashes.
    """

    paths: tuple[str, ...] = ()
    person: str = ""
    changes: bool = False
    refused: bool = False
    rotate: bool = False
    methods: tuple[str, ...] = ()


@dataclass(frozen=True)
class Request:
    """A request. `time` is in UTC, `outcome` is ok, refused, failed or unfinished. Unknown values are empty."""

    time: str
    person: str
    operation: str
    address: str
    outcome: str
    path: str


@dataclass(frozen=True)
class Totals:
    """Request counts by person, operation, address, outcome and path, bounded because clients control some values."""

    counts: dict[str, Counter[str]] = field(default_factory=lambda: {name: Counter() for name in _COUNTED_FIELDS})

    def add(self, request: Request) -> None:
        """Count a request. Once a field has `_MAX_VALUES` distinct values, new ones are counted under `OTHERS`."""
        for name, counter in self.counts.items():
            value = getattr(request, name)
            counter[value if value in counter or len(counter) < _MAX_VALUES else OTHERS] += 1


@dataclass(frozen=True)
class TokenUse:
    """A request that created or used a locker with limited uses, or a wrapping token.

    Attributes:
        token: identifies the token on all nodes. It is neither the token nor its HMAC.
        what: created, filled, opened, revoked or refused.
        kind: locker or wrapped; empty if unknown.
        ttl: lifetime in s, if the token was created.
        alias: a second identifier that HashiCorp Vault logs. A refused use of a locker has only this one.
    """

    time: str
    token: str
    what: str
    kind: str
    person: str
    address: str
    path: str
    ttl: int = 0
    alias: str = ""


def first_time(current: Path) -> str:
    """Return the UTC timestamp of the oldest entry in the audit file and its rotated files; empty if there is none."""
    for path in audit_files.since(current, 0):
        # A damaged file of another period must not prevent the search.
        with suppress(OSError, ValueError):
            for entry in lines([path], "", "9"):
                return _timestamp_and_entry(entry)[0].decode()
    return ""


def lines(files: Iterable[Path], since: str, until: str, damaged: list[str] | None = None) -> Iterator[bytes]:
    """Yield the entries of a period.

    Args:
        files: the audit files to read.
        since: start of the period in UTC, such as 2026-12-01T12:00:00.
        until: its end.
        damaged: collects the positions of single invalid lines, which a crash or a full disk can leave. Truncated or
            damaged gzip files are inserted at the start. They are read up to the damage.

    Raises:
        ValueError: two lines in a row, or all lines of a file, are not audit entries.
    """
    places, ended = [] if damaged is None else damaged, False
    for path in files:
        try:
            ended |= yield from _entries_in_file(path, since.encode(), until.encode(), places, verify=not ended)
        except audit_files.DAMAGE:
            places.insert(0, f"a part of {path}")


def _entries_in_file(
    path: Path, first: bytes, last: bytes, damaged: list[str], *, verify: bool
) -> Generator[bytes, None, bool]:
    """Yield the entries of a period in one file, and return whether the file has later ones."""
    last_valid, last_invalid = 0, -1  # line numbers
    time = b""
    with audit_files.opened(path) as file:
        for number, line in enumerate(file, 1):
            time, entry = _timestamp_and_entry(line)
            if time:
                last_valid = number
                if time > last:
                    break
                if time >= first:
                    yield entry
            elif line.endswith(b"\n"):  # otherwise the server is still writing it
                if last_invalid == number - 1:
                    last_valid = 0
                    break
                last_invalid = number
                if len(damaged) < _MAX_TRACKED:
                    damaged.append(f"line {number} of {path}")
        # Read to the end to verify the gzip checksum, because nothing else reveals corrupted lines or timestamps.
        if path.suffix == ".gz" and (verify or last_invalid > 0):
            file.seek(0, os.SEEK_END)
    if last_invalid > 0 and not last_valid:
        raise ValueError(f"line {last_invalid} of {path} is not an audit entry in JSON. The device must have no `prefix`")
    return time > last


def _timestamp_and_entry(line: bytes) -> tuple[bytes, bytes]:
    """Return the UTC timestamp of an entry, and the entry as compact JSON. Both are empty if the line is not an entry."""
    found = _TIME_AT_START_RE.match(line) or _TIME_AT_END_RE.search(line[-_TAIL_BYTES:])
    if found and line.startswith(b'{"') and line.endswith(b"}\n") and b'"request":{' in line:
        return found[1], line
    try:  # slow, but works with any order of keys and any time zone
        entry = audit_files.parse(line)
        time = datetime.fromisoformat(entry["time"])
        if entry["type"] not in ("request", "response") or "operation" not in entry["request"] or not time.tzinfo:
            return b"", b""
        entry["time"] = f"{time.astimezone(UTC):%Y-%m-%dT%H:%M:%S.%f}Z"
        return entry["time"][:19].encode(), _json(entry).encode(errors="replace")
    except _FORMAT_ERRORS:
        return b"", b""


@contextmanager
def _report_format_errors() -> Iterator[None]:
    """Raise ValueError for an entry that is valid JSON, but has unexpected fields or types."""
    try:
        yield
    except _FORMAT_ERRORS[1:] as error:
        raise ValueError(f"a line is not an audit entry of a known form ({type(error).__name__})") from None


@_report_format_errors()
def requests(log: Iterable[bytes], search: Search, limit: int, totals: Totals | None = None) -> tuple[list[Request], int]:
    """Return the newest `limit` requests that match, oldest first, and how many match. `totals` counts all of them."""
    paths = [f'"path":"{_json_escape(path.partition(SHORTENED)[0])}'.encode() for path in search.paths]
    user_marks = [_json_escape(search.person.partition(SHORTENED)[0]).encode()] if search.person else []
    person, below = _pattern([search.person], ""), _pattern(search.paths, "(/.*)?")
    newest: list[tuple[str, int, Request]] = []  # a heap: the log is not exactly in the order of time
    count, seen_paths = 0, set[str]()

    def may_match(line: bytes) -> bool:
        return all(not marks or any(mark in line for mark in marks) for marks in (paths, user_marks))

    for entry in _final_entries(log, may_match):
        request, entity = _request(entry, search.methods), _entity_id(entry)
        if search.person:
            if not person.fullmatch(request.person) and entity.encode() not in user_marks:
                continue
            if entity and entity.encode() not in user_marks:
                user_marks.append(entity.encode())  # requests with the user's lockers have only the entity id
        if search.changes and request.operation.startswith(_READ_OPERATIONS):
            continue
        if search.refused and request.outcome == "ok":
            continue
        if search.paths and not below.fullmatch(request.path):
            continue
        if search.rotate:
            if request.path in seen_paths or not _exposes_secret_value(entry):
                continue
            seen_paths.add(request.path)
        (heapq.heappush if len(newest) < limit else heapq.heappushpop)(newest, (request.time, count, request))
        count += 1
        if totals:
            totals.add(request)
    return [request for _, _, request in sorted(newest)], count


def _exposes_secret_value(entry: Json) -> bool:
    """Return whether a request read or wrote a secret's value. Wrapped reads count, even if never approved."""
    request, response = entry["request"], entry.get("response") or {}
    if entry.get("error") or not request["path"].startswith(_SECRET_PATHS) or _CERTIFICATE.match(request["path"]):
        return False
    if request["operation"] == "read":
        return bool(response.get("data") or response.get("wrap_info"))
    return request["operation"] in ("create", "update", "patch")


def _pattern(texts: Iterable[str], rest: str) -> re.Pattern[str]:
    """Return a regex that matches any of the texts, followed by `rest`. A shortened subject matches its full form."""
    either = "|".join("[^/]*".join(map(re.escape, text.split(SHORTENED))) for text in texts)
    return re.compile(f"({either}){rest}", re.DOTALL)


@_report_format_errors()
def token_uses(log: Iterable[bytes], methods: Iterable[str] = ()) -> list[TokenUse]:
    """Return how lockers with limited uses and wrapping tokens were created and used. `methods` is as in `Search`.

    Raises:
        ValueError: there are more than `MAX_TOKEN_USES`.
    """
    entries = _final_entries(log, lambda line: any(mark in line for mark in _TOKEN_ENTRY_MARKERS))
    uses = (use for entry in entries for use in (_token_creation(entry, methods), _token_use(entry, methods)) if use)
    found = list(islice(uses, MAX_TOKEN_USES + 1))
    if len(found) > MAX_TOKEN_USES:
        raise ValueError(
            f"the period has more than {MAX_TOKEN_USES:,} uses of tokens. Ask for a shorter one, such as up to "
            f"-e before={found[-1].time[:19]}"
        )
    return found


def _final_entries(log: Iterable[bytes], matches: Callable[[bytes], bool]) -> Iterator[Json]:
    """Yield one entry for each request: the response, or the request itself if it was refused before there was one."""
    refused: OrderedDict[str, None] = OrderedDict()
    for line in log:
        if not matches(line) or not (b'"type":"response"' in line or b'"error":"' in line):
            continue
        try:
            entry = audit_files.parse(line)
        except ValueError:  # a crash cut an entry, and the next one is in the same line
            continue
        identifier = entry["request"].get("id")
        if identifier in refused or audit_files.is_forwarded(entry):
            continue
        if entry["type"] == "request":
            if not entry.get("error"):
                continue
            refused[identifier] = None
            if len(refused) > _MAX_TRACKED:
                refused.popitem(last=False)
        yield entry


def _json_escape(text: str) -> str:
    """Return a text as the server writes it in JSON."""
    return _json(text)[1:-1]


def _json(value: object) -> str:
    escaped = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return escaped.replace("&", r"\u0026").replace("<", r"\u003c").replace(">", r"\u003e")


def _request(entry: Json, methods: Iterable[str]) -> Request:
    request, auth, response = entry["request"], entry.get("auth") or {}, entry.get("response") or {}
    path, operation = str(request.get("path", "")), str(request.get("operation", ""))
    error = str(entry.get("error") or "")
    outcome = "ok" if not error else "refused" if "permission denied" in error else "failed"
    if path.startswith("auth/") and path.endswith((*_LOGIN_PATH_SUFFIXES, _POLL)) and not _NAMED_LOGIN.match(path):
        operation, methods = "login", [path.split("/")[1]]  # also right for a method that is no longer declared
        role = (auth.get("metadata") or {}).get("role")
        if not response.get("auth"):  # a refused login has no error in the log
            outcome, auth = "unfinished" if path.endswith(_POLL) else "refused", {}
        elif role:
            operation = f"login as {role}"
    elif path.startswith("auth/") and path.endswith("/oidc/auth_url"):
        operation = "login begun"
    if response.get("wrap_info"):
        operation += ", wrapped"
    return Request(_time(entry), _user_of(auth, methods), operation, str(request.get("remote_address", "")), outcome, path)


def _entity_id(entry: Json) -> str:
    return str((entry.get("auth") or {}).get("entity_id") or "")


def _time(entry: Json) -> str:
    return str(entry["time"]).rstrip("Z")


def _user_of(auth: Json, methods: Iterable[str]) -> str:
    """Return the subject of a user, the name of a service, or the entity of a locker's owner."""
    name = str(auth.get("display_name") or "")
    service = (auth.get("metadata") or {}).get("role_name")
    if service:
        return str(service)
    if name.partition("-")[0] == "token":
        return f"entity {auth['entity_id']}" if auth.get("entity_id") else name
    method = max((each for each in methods if name.startswith(f"{each}-")), key=len, default=name.partition("-")[0])
    return name.removeprefix(f"{method}-") or name  # such as jwt-<subject>


def _token_id(hmac: object) -> str:
    return hashlib.sha256(str(hmac).encode()).hexdigest()[:16]


def _token_creation(entry: Json, methods: Iterable[str]) -> TokenUse | None:
    request, response = _request(entry, methods), entry.get("response") or {}
    wrapped, created = response.get("wrap_info"), response.get("auth") or {}
    if wrapped and not request.path.startswith(_APPROVAL_PATHS):
        hmac, kind, path, ttl = wrapped["token"], "wrapped", str(wrapped.get("creation_path", "")), wrapped.get("ttl", 0)
    elif request.path.startswith("auth/token/create") and created.get("num_uses"):
        hmac, kind, path, ttl = created["client_token"], "locker", "", created.get("token_ttl", 0)
    else:
        return None
    return TokenUse(
        request.time, _token_id(hmac), "created", kind, request.person, request.address, path, min(max(int(ttl), 0), 1 << 32)
    )


def _token_use(entry: Json, methods: Iterable[str]) -> TokenUse | None:
    request, auth = _request(entry, methods), entry.get("auth") or {}
    raw_request = entry["request"]
    inner = raw_request.get("client_token")
    hmac = auth.get("client_token") or inner  # HashiCorp Vault logs different HMACs in `auth` and `request`
    if request.path.startswith("sys/wrapping/"):
        hmac = (raw_request.get("data") or {}).get("token") or hmac
        if request.path == "sys/wrapping/lookup" and "waiting" in (raw_request.get("data") or {}):  # `secrets-for-vm --wait`
            return None
        if request.outcome == "refused":  # the caller lacks permission, which says nothing about the wrapping token
            return None
        what = "refused" if request.outcome == "failed" else "opened" if request.path in _UNWRAP_PATHS else ""
    elif request.outcome != "ok":
        what = "refused" if request.path.startswith("cubbyhole/") else ""
    elif not auth.get("remaining_uses"):
        what = ""
    elif request.path.startswith("cubbyhole/"):
        what = {"read": "opened", "create": "filled", "update": "filled"}.get(request.operation, "")
    else:
        what = "revoked" if request.path == "auth/token/revoke-self" else ""
    if not what:
        return None
    kind = "locker" if request.path.startswith("cubbyhole/") else "wrapped"
    path = request.path if kind == "locker" else ""
    alias = _token_id(inner) if kind == "locker" and inner != hmac else ""
    return TokenUse(request.time, _token_id(hmac), what, kind, request.person, request.address, path, alias=alias)
