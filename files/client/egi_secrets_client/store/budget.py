"""Whether a budget is the cause of a refusal, and what to do. The user's own token shows it: docs/budgets.md."""

from __future__ import annotations

from http import HTTPStatus

from ..base.logins import Login
from ..base.messages import ProblemError
from ..base.service import SUSPENDED, RefusedError

_AGAIN = "You can write again about a minute later"
_LOOP = "Stop the program that writes. Writes are usually allowed again after an hour, and at the latest after a day"
_NO_LOCKERS = "egi-secrets-paused-lockers"
# By the policy that the service adds to a person's tokens.
_OWN_FOLDER = {
    "egi-secrets-stopped": "Your folder exceeds its storage quota. Run `fedcloud secret usage`, and delete secrets. "
    f"{_AGAIN}",
    "egi-secrets-paused": f"You have exceeded your quota for writes to your folder. {_LOOP}",
}
_VO_FOLDER = {
    "egi-secrets-stopped-vos": "The folder of {vo} exceeds its storage quota. Run `fedcloud secret usage --vo {vo}`, "
    f"and delete secrets. {_AGAIN}",
    "egi-secrets-paused-vos": f"You have exceeded your quota for writes to VOs. {_LOOP}",
}
_LOCKERS = {
    _NO_LOCKERS: "You have exceeded your quota for lockers. Stop the program that fills them, and wait a day. If that does "
    "not help, your long-lived lockers exceed the quota, so ask the operators of the service"
}
_DISKS = "The disks of the service are nearly full, so nobody can write. Your quota is not the cause. Try again later"


def of_read(login: Login) -> str:
    """Explain any refused request. Return nothing if the cause is no budget."""
    return SUSPENDED if not login.is_locker and login.service.is_suspended(login.token) else ""


def of_write(login: Login, vo: str, *, new_locker: bool = False) -> str:
    """Explain a refused write to the user's folder or that of a VO, or a refused new locker. See `of_read`."""
    if login.is_locker:  # each request is one of its uses
        return ""
    try:
        about = login.service.look_up(login.token)
    except ProblemError:
        return of_read(login)
    policies = {*(about.get("policies") or ()), *(about.get("identity_policies") or ())}
    if vo and f"vo-{vo}-write" not in policies:
        return ""
    if _NO_LOCKERS not in policies and _all_writes_are_refused(login):
        return _DISKS
    causes = _LOCKERS if new_locker else _VO_FOLDER if vo else _OWN_FOLDER
    return ". ".join(text.format(vo=vo) for policy, text in causes.items() if policy in policies)


def _all_writes_are_refused(login: Login) -> bool:
    """Try the cubbyhole of the login, which no budget of a folder closes."""
    try:
        for method, body in (("POST", {"probe": "1"}), ("DELETE", None)):
            login.service.ask(method, "cubbyhole/egi-secrets-probe", login.token, body)
    except ProblemError as error:
        return isinstance(error, RefusedError) and error.status == HTTPStatus.FORBIDDEN
    return False
