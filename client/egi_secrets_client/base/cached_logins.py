"""The logins that `fedcloud secret login` has cached."""

from __future__ import annotations

import json
import os
import re
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from .messages import ProblemError, format_time
from .private_files import is_private
from .settings import CONFIG

LOGINS = CONFIG / "logins"  # contains one file per cached login


class CachedLogin(NamedTuple):
    """A login of `fedcloud secret login`. Times are seconds since 1970.

    The first line of its file is a JSON object. Each further line is the expiry time of a locker that the login created.
    """

    file: Path
    service: str
    vo: str  # empty if the login gives access only to the user's own folder
    subject: str
    token: str
    until: float
    lockers: list[float]


def cached_logins() -> list[CachedLogin]:
    """Return the logins that `fedcloud secret login` has cached, including expired ones. The newest is first."""
    logins = []
    for file in sorted(LOGINS.glob("*.jsonl") if os.access(LOGINS, os.R_OK) else (), reverse=True):
        with suppress(OSError, ValueError, KeyError, TypeError):  # ignore a damaged file
            first, *lockers = file.read_text(encoding="ascii").splitlines()
            login = json.loads(first)
            texts = [str(login[name]) for name in ("service", "vo", "subject", "token")]
            if re.fullmatch("[!-~]+", texts[3]):
                logins.append(
                    CachedLogin(file, texts[0], texts[1], texts[2], texts[3], float(login["until"]), [*map(float, lockers)])
                )
    return logins


def valid_logins(url: str) -> list[CachedLogin]:
    """Return the cached logins for the service at `url` that have not expired. The newest is first."""
    return [cached for cached in cached_logins() if cached.service == url.lower() and cached.until > time.time()]


def cached_login(url: str, vo: str) -> CachedLogin | None:
    """Return the newest cached login for the service at `url` and this VO. If `vo` is empty, any VO matches."""
    matching = [
        login for login in cached_logins() if login.service == url.lower() and vo in ("", login.vo.removesuffix(".writers"))
    ]
    if not matching:
        return None
    cached = next((login for login in matching if login.until > time.time()), matching[0])
    login_command = f"fedcloud secret login --vo {cached.vo}" if vo else "fedcloud secret login"
    if cached.until <= time.time():
        raise ProblemError(f"Your cached token expired at {format_time(cached.until)}. Run: {login_command}")
    if not is_private(cached.file):
        raise ProblemError(
            f"Another user can read your cached token in {cached.file}. Run: fedcloud secret logout; {login_command}"
        )
    return cached


def record_locker(cached: CachedLogin, until: float) -> None:
    """Record when a new locker expires, so that `logout` can count the lockers that it deletes."""
    with suppress(OSError), os.fdopen(os.open(cached.file, os.O_WRONLY | os.O_APPEND), "w") as file:
        file.write(f"{until}\n")
