"""`locker create`, `check` and `revoke`. A locker is a child of the login that creates it, and ends with that login."""

from __future__ import annotations

import argparse
import os
import time
from http import HTTPStatus
from typing import Any

from . import device_login, logins, output, refusals, secrets_for_vm
from .arguments import Given
from .destination import destination
from .logins import Login
from .messages import ProblemError, UsageError, tell, warn
from .service import RefusedError, Service

DAY = 86400  # s
MARGIN = 5  # s between the question for a login's time and the new locker


def create(given: Given) -> None:
    """Create a locker, and print its token."""
    as_text, ttl = output.formatter(given.options), given.options.get("--ttl")
    try:
        uses = int(given.options.get("--num-uses", "10"))
    except ValueError:
        raise UsageError("--num-uses must be a whole number") from None
    with destination("") as file:
        login = logins.for_new_locker(given.options)
        if login.is_new:
            ttl = "24h" if ttl is None else ttl
            _ask(login, "POST", "renew-self", {"increment": ttl})
        else:
            ttl = _covered(login, ttl)
        body = {"policies": ["default"], "ttl": ttl, "num_uses": uses, "renewable": False, "display_name": "token"}
        made = _ask(login, "POST", "create", body, "auth")
        seconds = int(made["lease_duration"])
        if login.kept:
            device_login.note_locker(login.kept, time.time() + seconds)
        if seconds < (_seconds(ttl) or 0):
            warn(f"The locker lasts only {_hours(seconds)}, which is the limit of the service")
        file.write((as_text(made) if "--verbose" in given.options else f"{made['client_token']}\n").encode())


def _covered(login: Login, ttl: str | None) -> str:
    """Return the lifetime of a locker that ends before its login. Other commands have this login, so it is not renewed."""
    wanted = DAY if ttl is None else _seconds(ttl)
    if wanted is None:
        raise ProblemError("--ttl is not a duration of 1s to 1y. Write it like 90s, 2h30m or 1d")
    about = _ask(login, "GET", "lookup-self", part="data")
    left = int(about["ttl"]) - MARGIN
    if wanted <= left or not about.get("expire_time"):
        return f"{wanted}s"
    if ttl is None and left > 0:
        tell(f"The locker ends with your login, in {_hours(left)}")
        return f"{left}s"
    shorter = f"Give --ttl {_hours(left)} or less. " if left > 0 else ""
    raise ProblemError(
        f"A locker ends with the login that creates it, and yours cannot cover {_hours(wanted)}. {shorter}"
        "For a longer one, create it with an access token in OIDC_ACCESS_TOKEN"
    )


def _seconds(ttl: str) -> int | None:
    try:
        return int(secrets_for_vm.duration(ttl).removesuffix("s"))
    except argparse.ArgumentTypeError:
        return None


def _hours(seconds: int) -> str:
    """Return a duration as --ttl takes it, rounded down to minutes."""
    hours, minutes = divmod(seconds // 60, 60)
    return (f"{hours}h" * bool(hours) + f"{minutes}m" * bool(minutes)) or f"{seconds}s"


def check(given: Given) -> None:
    """Print what the service knows of a locker."""
    as_text = output.formatter(given.options)
    with destination("") as file:
        file.write(as_text(_ask(_locker(given), "GET", "lookup-self", part="data")).encode())


def revoke(given: Given) -> None:
    """End a locker."""
    _ask(_locker(given), "POST", "revoke-self", {})


def _locker(given: Given) -> Login:
    if not given.words and not os.environ.get("FEDCLOUD_LOCKER_TOKEN"):
        raise UsageError("The token of the locker is missing. Set FEDCLOUD_LOCKER_TOKEN")
    if token := logins.clean(given.words[0] if given.words else os.environ["FEDCLOUD_LOCKER_TOKEN"]):
        return Login(Service(), token, is_locker=True)
    raise ProblemError("The token of the locker is empty")


def _ask(login: Login, method: str, operation: str, body: object = None, part: str = "") -> dict[str, Any]:
    try:
        return login.service.ask(method, f"auth/token/{operation}", login.token, body, part)
    except RefusedError as error:
        if error.status != HTTPStatus.FORBIDDEN:
            raise
        why = refusals.of_write(login, "", new_locker=True) if operation == "create" else refusals.of_other(login)
        raise ProblemError(f"permission denied. {why}") from None
