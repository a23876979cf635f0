"""Why the service has answered 403. It says only `permission denied`, whatever the cause."""

from __future__ import annotations

from ..base.logins import Login
from ..base.service import LOCKER_BUDGET
from . import budget

ENDED_LOCKER = "The locker has expired, has no uses left, or was revoked, for example by a logout"
_REFUSED_LOCKER = f"{ENDED_LOCKER}. {LOCKER_BUDGET}"


def of_write(login: Login, vo: str, *, new_locker: bool = False) -> str:
    """Explain a refused `put` or `locker create`. A locker must get no further request, because each is a use."""
    if login.is_locker:
        return _REFUSED_LOCKER
    if cause := budget.of_write(login, vo, new_locker=new_locker):
        return cause
    reader = f"Members of {vo} may only be allowed to read; its writers log in with --vo {vo}.writers. " if vo else ""
    return f"{reader or 'Your login does not allow this. '}{_ended(login)}".rstrip(". ")


def of_other(login: Login) -> str:
    """Explain any other refused request."""
    if login.is_locker:
        return _REFUSED_LOCKER
    return budget.of_read(login) or f"Your login does not allow this. {_ended(login)}".rstrip(". ")


def _ended(login: Login) -> str:
    if login.cached:
        return "If the login was revoked, run: fedcloud secret login" + (
            f" --vo {login.cached.vo}" if login.cached.vo else ""
        )
    return "" if login.is_new else "If the token has expired, log in again"
