"""Explains HTTP 403. The service says only `permission denied`, whatever the cause."""

from __future__ import annotations

from ..base.logins import Login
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
    if cause := quotas.explain_write(login, vo, new_locker=new_locker):
        return cause
    reader = f"Members of {vo} may only be allowed to read; its writers log in with --vo {vo}.writers. " if vo else ""
    return f"{reader or 'Your login does not allow this. '}{_expiry_advice(login)}".rstrip(". ")


def explain_other(login: Login) -> str:
    """Explain why a request other than a write was denied."""
    if login.is_locker:
        return _REFUSED_LOCKER_MESSAGE
    return quotas.explain_read(login) or f"Your login does not allow this. {_expiry_advice(login)}".rstrip(". ")


def _expiry_advice(login: Login) -> str:
    if login.cached:
        return "If the login was revoked, run: fedcloud secret login" + (
            f" --vo {login.cached.vo}" if login.cached.vo else ""
        )
    return "" if login.is_new else "If the token has expired, log in again"
