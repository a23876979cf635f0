"""Copies of replaced secrets. They are in a locker of the cached login, so the server deletes them when that login ends."""

from __future__ import annotations

import json
import os
import time
from contextlib import suppress
from http import HTTPStatus
from typing import NamedTuple

from ..base.logins import Login
from ..base.messages import ProblemError
from ..base.service import MAX_REQUEST, RefusedError
from ..base.settings import from_environment, setting
from ..base.values import Values, as_json
from .lockers import DAY, new_locker
from .undo_journal import Journal, last_change

LIMIT = 10_000_000  # bytes of copies for each login: a tenth of the default daily budget for lockers
OVERHEAD = 1000  # bytes that the budget counts for each request


class Copy(NamedTuple):
    """What a change has replaced (None: there was no secret), the fingerprint of what it has written, and its time."""

    before: Values | None
    after: str
    time: float


def undo_is_on(login: Login) -> bool:
    """Return whether changes get a copy. Only a cached login has undo, so that scripts leave no token on a machine."""
    switches = {setting("undo").strip().lower(), from_environment().get("undo", "").strip().lower()}
    return bool(login.cached) and not switches & {"0", "false", "no", "off"}


def fingerprint(values: Values | None) -> str:
    """Return a hash of a secret. It is stored only in the locker."""
    import hashlib

    text = json.dumps(values, sort_keys=True, default=lambda number: {"\0number": str(number)})
    return hashlib.sha256(text.encode()).hexdigest()


def save_copy(login: Login, journal: Journal, before: Values | None, after: Values | None) -> str:
    """Put a copy into the undo locker, and return its name. Raises ProblemError with the reason if there is no copy."""
    name, body = os.urandom(16).hex(), {"before": before, "after": fingerprint(after)}
    size = len(as_json(body)) + OVERHEAD
    if journal.stopped or journal.has_ended:
        raise ProblemError(journal.stopped or "your login is about to end")
    if size > MAX_REQUEST:
        raise ProblemError("the secret is too large for a copy")
    try:
        if journal.size + size > LIMIT:
            journal.append(stopped="this login has reached its 10 MB of copies. A new login starts again")
            raise ProblemError(journal.stopped)
        journal.append(size=size)  # first, so that no locker is created whose token cannot be saved
        try:
            login.service.ask("POST", f"cubbyhole/{name}", journal.locker or _create_locker(login, journal), body)
        except RefusedError as error:
            if error.status < HTTPStatus.INTERNAL_SERVER_ERROR:
                journal.append(stopped=f"the service has refused a copy (HTTP {error.status}). A new login tries again")
            raise ProblemError(journal.stopped or str(error)) from None
    except OSError as error:
        raise ProblemError(f"{journal.file} cannot be written: {error.strerror}") from None
    return name


def _create_locker(login: Login, journal: Journal) -> str:
    now = time.time()
    made = new_locker(login, f"{int(min(DAY, journal.login.until - now))}s", 0)
    login.service.temporary.add(made["client_token"])  # it is revoked if another command has recorded its locker first
    journal.append(locker=made["client_token"], until=now + int(made["lease_duration"]))
    login.service.temporary.discard(journal.locker)
    return journal.locker


def load_copy(login: Login, path: str) -> Copy | None:
    """Return the copy of the last change of a full path, if there is one."""
    if not login.cached or not (found := last_change(login.cached, path)):
        return None
    journal, change = found
    try:
        stored = login.service.ask("GET", f"cubbyhole/{change.copy}", journal.locker, part="data")
    except RefusedError as error:
        if error.status == HTTPStatus.FORBIDDEN:
            with suppress(OSError):
                journal.append(stopped="the undo locker has ended. A new login creates another", until=0)
        elif error.status != HTTPStatus.NOT_FOUND:
            raise
        return None
    return Copy(stored.get("before"), stored["after"], change.time)
