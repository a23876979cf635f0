"""Explains HTTP 403. The service says only `permission denied`, whatever the cause."""

from __future__ import annotations

import time
from http import HTTPStatus

from ..base.logins import Login
from ..base.messages import ProblemError, format_time
from ..base.service import LOCKER_QUOTA
from . import quotas

EXPIRED_LOCKER_MESSAGE = "The locker has expired, has no uses left, or was revoked, for example by a logout"
_REFUSED_LOCKER_MESSAGE = f"{EXPIRED_LOCKER_MESSAGE}. {LOCKER_QUOTA}"


def explain_write(login: Login, vo: str, *, new_locker: bool = False) -> str:
    """Explain why `put` or `locker create` was denied.

    A locker gets a generic message, since finding the cause would consume its uses.
    """
    if login.is_locker:
        return _REFUSED_LOCKER_MESSAGE
    if cause := _why_expired(login) or quotas.explain_write(login, vo, new_locker=new_locker) or _why_invalid(login):
        return cause
    reader = f"Members of {vo} may only be allowed to read; its writers log in with --vo {vo}.writers. " if vo else ""
    return f"{reader or 'Your login does not allow this. '}{_expiry_advice(login)}".rstrip(". ")


def explain_other(login: Login) -> str:
    """Explain why a request other than a write was denied."""
    if login.is_locker:
        return _REFUSED_LOCKER_MESSAGE
    cause = _why_expired(login) or quotas.explain_read(login) or _why_invalid(login)
    return cause or f"Your login does not allow this. {_expiry_advice(login)}".rstrip(". ")


def _why_expired(login: Login) -> str:
    """Explain that the cached token has expired during this command. This needs no request."""
    if login.cached and login.cached.until <= time.time():
        return f"Your cached token expired at {format_time(login.cached.until)}. Run: {_login_command(login)}"
    return ""


def _why_invalid(login: Login) -> str:
    """Explain that the service refuses the token itself. A token that may have limited uses is not checked."""
    if login.token not in login.service.unlimited:
        return ""
    try:
        login.service.look_up(login.token)
    except ProblemError as error:
        if getattr(error, "status", 0) == HTTPStatus.FORBIDDEN:
            advice = f"Run: {_login_command(login)}" if login.cached else login.source.how_to_renew
            return f"Your login has expired or was revoked. {'A new command logs in again' if login.is_new else advice}"
    return ""


def _login_command(login: Login) -> str:
    return "fedcloud secret login" + (f" --vo {login.cached.vo}" if login.cached and login.cached.vo else "")


def _expiry_advice(login: Login) -> str:
    return "" if login.token in login.service.unlimited else f"The token may have expired. {login.source.how_to_renew}"
