"""Explains refusals that a quota has caused. The user's own token shows it: docs/budgets.md."""

from __future__ import annotations

from http import HTTPStatus

from ..base.logins import Login
from ..base.messages import ProblemError
from ..base.service import SUSPENDED, RefusedError

_WRITE_AGAIN = "You can write again about a minute later"
_STOP_WRITING = "Stop the program that writes. Writes are usually allowed again after an hour, and at the latest after a day"
_NO_LOCKERS = "egi-secrets-paused-lockers"
# The messages, keyed by the policy that the service adds to a blocked user's tokens.
_OWN_FOLDER = {
    "egi-secrets-stopped": "Your folder exceeds its storage quota. Run `fedcloud secret usage`, and delete secrets. "
    f"{_WRITE_AGAIN}",
    "egi-secrets-paused": f"You have exceeded your quota for writes to your folder. {_STOP_WRITING}",
}
_VO_FOLDER = {
    "egi-secrets-stopped-vos": "The folder of {vo} exceeds its storage quota. Run `fedcloud secret usage --vo {vo}`, "
    f"and delete secrets. {_WRITE_AGAIN}",
    "egi-secrets-paused-vos": f"You have exceeded your quota for writes to VOs. {_STOP_WRITING}",
}
_LOCKERS = {
    _NO_LOCKERS: "You have exceeded your quota for lockers. Stop the program that fills them, and wait a day. If that does "
    "not help, your long-lived lockers exceed the quota, so ask the operators of the service"
}
_DISKS_FULL = "The disks of the service are nearly full, so nobody can write. Your quota is not the cause. Try again later"


def explain_read(login: Login) -> str:
    """Explain any refused request. Return an empty string if no quota is the cause."""
    return SUSPENDED if not login.is_locker and login.service.is_suspended(login.token) else ""


def explain_write(login: Login, vo: str, *, new_locker: bool = False) -> str:
    """Explain a refused write to the user's folder or that of a VO, or a refused new locker. See `explain_read`."""
    if login.is_locker:  # each request is one of its uses
        return ""
    try:
        info = login.service.look_up(login.token)
    except ProblemError:
        return explain_read(login)
    policies = {*(info.get("policies") or ()), *(info.get("identity_policies") or ())}
    if vo and f"vo-{vo}-write" not in policies:
        return ""
    if _NO_LOCKERS not in policies and _all_writes_are_refused(login):
        return _DISKS_FULL
    causes = _LOCKERS if new_locker else _VO_FOLDER if vo else _OWN_FOLDER
    return ". ".join(text.format(vo=vo) for policy, text in causes.items() if policy in policies)


def _all_writes_are_refused(login: Login) -> bool:
    """Test a write to the token's own cubbyhole, which no folder's quota blocks."""
    try:
        for method, body in (("POST", {"probe": "1"}), ("DELETE", None)):
            login.service.request(method, "cubbyhole/egi-secrets-probe", login.token, body)
    except ProblemError as error:
        return isinstance(error, RefusedError) and error.status == HTTPStatus.FORBIDDEN
    return False
