"""Saves and loads undo copies, which hold the previous values of changed secrets.

They are stored in a locker whose parent is the cached token, so the server deletes them when that token expires or is
revoked.
"""

from __future__ import annotations

import json
import os
import threading
import time
from collections.abc import Callable, Iterator
from http import HTTPStatus
from typing import Any, Literal, NamedTuple, TypeVar

from ..base.cached_logins import CachedLogin, cached_logins
from ..base.lockers import DAY, new_locker
from ..base.logins import Login
from ..base.messages import ProblemError
from ..base.private_files import is_private
from ..base.service import MAX_REQUEST, RefusedError, UncertainError, UnreachableError
from ..base.settings import from_environment, setting
from ..base.values import Values, as_compact_json
from .folder import Folder
from .limits import has_too_many_strings
from .undo_journal import JOURNALS, Change, Journal, record
from .undo_packs import unpack

LIMIT = 10_000_000  # bytes of copies for each login: a tenth of the default daily quota for lockers
SMALL, RESERVE = 20_000, 1_000_000  # bytes; once LIMIT is reached, RESERVE remains for copies no larger than SMALL
REQUEST_OVERHEAD = 1000  # bytes that the quota counts for each request
RETRY_TIMEOUT, RETRY_PAUSE = 5.0, 0.7  # seconds
LOG_IN_AGAIN = "Run: fedcloud secret login"
ASK_OPERATORS_HINT = "The operators of the service can restore a secret from a backup"
TOO_LARGE = "the secret is too large for a copy"
NO_SPACE = f"the copy does not fit into the 10 MB of copies that each login has. {LOG_IN_AGAIN}"

Result = TypeVar("Result")


class Copy(NamedTuple):
    """An undo copy and its journal entry.

    `before` has the previous values, or None if the secret did not exist. `after` is the fingerprint of the new values.
    """

    before: Values | None
    after: str
    journal: Journal
    change: Change


class SavedCopy(NamedTuple):
    """Where an undo copy is, or why there is none. `pack` and `import_id` are as in `Change`."""

    journal: Journal | None = None
    name: str = ""
    pack: str = ""
    problem: str = ""
    import_id: str = ""


class NoCopyError(ProblemError):
    """FEDCLOUD_UNDO=required has prevented a change."""

    def __init__(self, problem: str) -> None:
        self.reason = f"FEDCLOUD_UNDO=required and there is no undo copy: {problem}"
        super().__init__(f"Nothing was changed, because {self.reason}")


def undo_mode() -> Literal["on", "off", "required"]:
    """Return the undo mode. FEDCLOUD_UNDO takes precedence over `undo` in config.yaml, unless it merely says "on" or "1"."""
    for value in dict.fromkeys(text.strip().lower() for text in (from_environment().get("undo", ""), setting("undo"))):
        if value == "required":
            return "required"
        if value in ("0", "false", "no", "off"):
            return "off"
        if value not in ("", "1", "true", "yes", "on"):
            raise ProblemError("FEDCLOUD_UNDO (or undo in config.yaml) has an unknown value. Use 0, 1 or required")
    return "on"


def fingerprint(values: Values | None) -> str:
    """Return a hash of a secret's values. The hash is stored only in the undo locker, never on the local disk."""
    import hashlib

    text = json.dumps(values, sort_keys=True, default=lambda number: {"\0number": str(number)})
    return hashlib.sha256(text.encode()).hexdigest()


def new_copy(before: Values | None, after: Values | None) -> dict[str, Any]:
    """Return the content of the undo copy for a change."""
    return {"before": before, "after": fingerprint(after)}


def new_name() -> str:
    """Return a random name for a copy, a pack or an import."""
    return os.urandom(16).hex()


def size_of(body: Values) -> int:
    """Return the bytes that the quota counts for a locker entry."""
    return len(as_compact_json(body)) + REQUEST_OVERHEAD


def fits(used: int, size: int, *, is_small: bool) -> bool:
    """Return whether a login that has stored `used` bytes of copies has space for `size` more."""
    return used + size <= LIMIT + RESERVE * is_small


def reason_of(error: Exception) -> str:
    """Describe an error that has prevented an undo copy."""
    if isinstance(error, RecursionError):
        return "the secret is nested too deeply"
    if isinstance(error, OSError):
        return f"{error.filename or JOURNALS} cannot be written: {error.strerror}"
    return "the service did not respond" if isinstance(error, UncertainError) else str(error)


def may_have_succeeded(error: ProblemError) -> bool:
    """Return whether the service may have carried out a request despite this error."""
    return isinstance(error, UncertainError) or getattr(error, "status", 0) >= HTTPStatus.INTERNAL_SERVER_ERROR


class UndoCopies:
    """A user's undo copies at one service, across the lockers of all their cached logins.

    Attributes:
        journals: the journals of these logins, the newest first.
        is_required: nothing may change without a copy.
        why_off: why undo is off for this command. Empty if it is on.
        reported: the problems that the user has been warned of. Each is reported once, even if there are many writes.
    """

    def __init__(self, folder: Folder) -> None:
        login = folder.login
        self._login, self._service, mode = login, login.service, undo_mode()
        at_service = [cached for cached in cached_logins() if cached.service == login.service.url.lower()]
        subject = folder.subject if at_service and mode != "off" else login.subject  # the lookup can consume a use
        self.journals = [Journal(cached) for cached in at_service if cached.subject == subject]
        # Cached tokens have unlimited uses, so their check needs no ping.
        self._service.unlimited.update(journal.login.token for journal in self.journals)
        # The command's own token needs no check, because it has already been used to read the secret.
        self._accepted = {login.token: True}
        self._retry_until = 0.0
        self._last_time, self._clock = 0.0, threading.Lock()
        self._packs: dict[str, dict[str, Any]] = {}
        self.reported: set[str] = set()
        self.is_required, self.why_off = mode == "required", ""
        if mode == "off":
            self.why_off = "FEDCLOUD_UNDO (or undo in config.yaml) turns it off"
        elif not subject and (at_service or login.is_locker or login.is_new):
            self.why_off = "undo works only with the valid login of a user, and not in a locker or for a job"
        elif not self.journals:  # undo requires a cached login, so that scripts never leave a token on disk
            self.why_off = f"{subject or 'the user'} has no cached token on this machine. {LOG_IN_AGAIN}"

    def retried(self, request: Callable[[], Result]) -> Result:
        """Call an idempotent function, retrying transient failures for up to RETRY_TIMEOUT."""
        began = time.monotonic()
        while True:
            try:
                return request()
            except ProblemError as error:
                is_limited = getattr(error, "status", 0) == HTTPStatus.TOO_MANY_REQUESTS
                if not (is_limited or isinstance(error, UnreachableError) or may_have_succeeded(error)):
                    raise
                self._retry_until = self._retry_until or began + RETRY_TIMEOUT
                if time.monotonic() + RETRY_PAUSE > self._retry_until:
                    raise
            time.sleep(RETRY_PAUSE)

    def save(self, before: Values | None, after: Values | None) -> SavedCopy:
        """Store a copy. Raises ProblemError with the reason, or OSError."""
        body = new_copy(before, after)
        if (size := size_of(body)) > MAX_REQUEST:
            raise ProblemError(TOO_LARGE)
        journal = self.journal_for_new_copy()
        if not fits(journal.size, size, is_small=size <= SMALL):
            raise ProblemError(NO_SPACE)
        return SavedCopy(journal, self.store(journal, body))

    def store(self, journal: Journal, body: dict[str, Any]) -> str:
        """Write an entry to a journal's locker, and return its name. Raises ProblemError with the reason, or OSError."""
        if journal.stopped:
            raise ProblemError(journal.stopped)
        name, size = new_name(), size_of(body)
        journal.append(size=size)  # this fails early if the journal is unwritable and could not store a locker token
        try:
            with self._service.without_retries():
                self.retried(lambda: self._upload(journal, name, body))
        except ProblemError as error:
            if not isinstance(error, UncertainError):
                journal.append(size=-size)
            if getattr(error, "status", 0) == HTTPStatus.BAD_REQUEST and has_too_many_strings(body):
                raise ProblemError("the secret has too many keys for a copy") from None
            raise
        self._retry_until = 0.0  # the next entry gets its own time for retries
        return name

    def journal_for_new_copy(self) -> Journal:
        """Return the journal of the command's own cached login, or else of the newest one that can store a copy."""
        own = [journal for journal in self.journals if journal.login.token == self._login.token]
        problems = []
        with self._service.without_retries():
            for journal in own or self.journals:
                if not (problem := journal.stopped or self._why_unusable(journal)):
                    return journal
                problems.append(problem)
        raise ProblemError(problems[0])

    def _why_unusable(self, journal: Journal) -> str:
        """Return why a journal's undo locker must not be used, or an empty string if it is usable.

        This is checked in advance, because a request with an expired or revoked token triggers a token theft alert.
        """
        if journal.has_expired:
            state = "has expired" if journal.login.until < time.time() else "is about to expire"
            return f"your cached token {state}. {LOG_IN_AGAIN}"
        if not is_private(journal.login.file):
            return f"another user can read {journal.login.file}. Run: fedcloud secret logout"
        if journal.login.token not in self._accepted:
            self._accepted[journal.login.token] = self.is_accepted(journal.login)
        return "" if self._accepted[journal.login.token] else f"your cached token was revoked. {LOG_IN_AGAIN}"

    def is_accepted(self, cached: CachedLogin) -> bool:
        """Ask the service whether it still accepts a cached token."""
        try:
            self.retried(lambda: self._service.look_up(cached.token))
        except RefusedError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            return False
        return True

    def _upload(self, journal: Journal, name: str, body: dict[str, Any]) -> None:
        locker = journal.locker or self._create_locker(journal)
        try:
            self._service.request("POST", f"cubbyhole/{name}", locker, body)
        except RefusedError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            journal.append(stopped=f"the undo locker was revoked, or your quota for lockers is exceeded. {LOG_IN_AGAIN}")
            raise ProblemError(journal.stopped) from None

    def _create_locker(self, journal: Journal) -> str:
        now, service = time.time(), self._service
        created = new_locker(Login(service, journal.login.token), f"{int(min(DAY, journal.login.until - now))}s", 0)
        # If a concurrent command records its locker first, ours stays in `temporary` and is revoked on exit.
        service.temporary.add(created["client_token"])
        journal.append(locker=created["client_token"], until=now + int(created["lease_duration"]))
        service.temporary.discard(journal.locker)
        return journal.locker

    def history(self, path: str) -> list[tuple[Journal, Change]]:
        """Return the recorded changes of a full path, the newest first."""
        changes = [(journal, change) for journal in self.journals for change in journal.changes_of(path)]
        return sorted(changes, key=lambda entry: -entry[1].time)

    def new_time(self, after: float) -> float:
        """Return the time of a new change. It is also the change's ID, so it is unique, even with a coarse clock.

        It is later than `after`, even if the clock was set back.
        """
        with self._clock:
            self._last_time = max(time.time(), after + 0.001, self._last_time + 1e-6)
            return self._last_time

    def existing(self, path: str, prefix: str = "") -> Iterator[Copy]:
        """Yield the available undo copies for a full path, newest first.

        Only names that start with `prefix` are included.
        """
        for journal, change in self.history(path):
            if change.copy.startswith(prefix) and (copy := self.load(journal, change)):
                yield copy

    def of_last_change(self, path: str, current: Values | None) -> Copy | None:
        """Return the undo copy for the most recent successful change, falling back to the copy for a failed write.

        If the service never confirmed a write, compare with the `current` values to decide whether it succeeded.
        """
        failed, must_match = None, False
        for journal, change in self.history(path):
            if change.pending and change.is_undo:  # skip an unconfirmed undo, so that a retry restores the same copy
                continue
            copy = self.load(journal, change)
            if not copy and not change.pending:
                break
            if not copy:  # unconfirmed write without a copy: use an older copy only if it matches the current values
                must_match = True
            elif change.pending and copy.before == current:
                failed = failed or copy
            else:
                return failed if must_match and copy.before != current and copy.after != fingerprint(current) else copy
        return failed

    def settle(self, last: Copy) -> None:
        """Resolve pending journal entries: mark `last.change` as confirmed, and later pending writes as cancelled.

        Call this before the undo, which overwrites the values from which `of_last_change` infers these outcomes.
        """
        for journal, change in self.history(last.change.path):
            if change.pending and change.time == last.change.time:
                record(journal, confirm=change.time)
            elif change.pending and not change.is_undo and change.time > last.change.time:
                record(journal, cancel=change.time)

    def load(self, journal: Journal, change: Change) -> Copy | None:
        """Return the undo copy of a change, or None if it is not available."""
        if not change.copy or self._why_unusable(journal):
            return None
        if change.pack and change.pack not in self._packs:
            self._packs[change.pack] = unpack(self._download(journal, change.pack))
        stored = self._packs[change.pack].get(change.path) if change.pack else self._download(journal, change.copy)
        return Copy(stored.get("before"), stored["after"], journal, change) if stored else None

    def _download(self, journal: Journal, name: str) -> dict[str, Any]:
        try:
            return self.retried(lambda: self._service.request("GET", f"cubbyhole/{name}", journal.locker, part="data"))
        except RefusedError as error:
            if error.status == HTTPStatus.FORBIDDEN:
                record(journal, stopped=f"the undo locker was revoked. {LOG_IN_AGAIN}", until=0)
            elif error.status != HTTPStatus.NOT_FOUND:
                raise
            return {}
