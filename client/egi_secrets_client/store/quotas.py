"""Explains permission errors that are caused by a quota. This needs only the user's own token. See docs/budgets.md."""

from __future__ import annotations

from collections.abc import Mapping
from http import HTTPStatus
from typing import Any

from ..base.logins import Login
from ..base.messages import ProblemError
from ..base.service import SUSPENDED, RefusedError

_WRITE_AGAIN_HINT = "You can write again about a minute later"
_STOP_WRITING_HINT = (
    "Stop the program that writes. Writes are usually allowed again after an hour, and at the latest after a day"
)
# The policy that the service adds when a user exceeds the quota for lockers.
_NO_LOCKERS = "egi-secrets-paused-lockers"
# The messages, keyed by the policy that the service adds to a blocked user's tokens.
_OWN_FOLDER_MESSAGES = {
    "egi-secrets-stopped": "Your folder exceeds its storage quota. Run `fedcloud secret usage`, and delete secrets. "
    f"{_WRITE_AGAIN_HINT}",
    "egi-secrets-paused": f"You have exceeded your quota for writes to your folder. {_STOP_WRITING_HINT}",
}
_VO_FOLDER_MESSAGES = {
    "egi-secrets-stopped-vos": "The folder of {vo} exceeds its storage quota. Run `fedcloud secret usage --vo {vo}`, "
    f"and delete secrets. {_WRITE_AGAIN_HINT}",
    "egi-secrets-paused-vos": f"You have exceeded your quota for writes to VOs. {_STOP_WRITING_HINT}",
}
_LOCKER_MESSAGES = {
    _NO_LOCKERS: "You have exceeded your quota for lockers. Stop the program that fills them, and wait a day. If that does "
    "not help, your long-lived lockers exceed the quota, so ask the operators of the service"
}
_DISKS_FULL_MESSAGE = (
    "The disks of the service are nearly full, so nobody can write. Your quota is not the cause. Try again later"
)


def blocks_own_folder(info: Mapping[str, Any]) -> bool:
    """Return whether the properties of a token show that its user has exceeded a quota for their own folder."""
    return any(policy in _OWN_FOLDER_MESSAGES for policy in _policies_in(info))


def _policies_in(info: Mapping[str, Any]) -> set[str]:
    return {*(info.get("policies") or ()), *(info.get("identity_policies") or ())}


def explain_read(login: Login) -> str:
    """Return an explanation if the token is suspended for exceeding a quota, and an empty string otherwise."""
    return SUSPENDED if not login.is_locker and login.service.is_suspended(login.token) else ""


def explain_write(login: Login, vo: str, *, new_locker: bool = False) -> str:
    """Return an explanation if a quota or full disks blocked a write or a new locker, and an empty string otherwise."""
    if login.is_locker:  # finding the cause would consume the locker's uses
        return ""
    try:
        info = login.service.look_up(login.token)
    except ProblemError:
        return explain_read(login)
    policies = _policies_in(info)
    if vo and f"vo-{vo}-write" not in policies:
        return ""
    if _NO_LOCKERS not in policies and _all_writes_are_refused(login):
        return _DISKS_FULL_MESSAGE
    causes = _LOCKER_MESSAGES if new_locker else _VO_FOLDER_MESSAGES if vo else _OWN_FOLDER_MESSAGES
    return ". ".join(text.format(vo=vo) for policy, text in causes.items() if policy in policies)


def _all_writes_are_refused(login: Login) -> bool:
    """Return whether writes are blocked service-wide.

    This writes to the token's cubbyhole, which folder quotas do not affect.
    """
    try:
        for method, body in (("POST", {"probe": "1"}), ("DELETE", None)):
            login.service.request(method, "cubbyhole/egi-secrets-probe", login.token, body)
    except ProblemError as error:
        return isinstance(error, RefusedError) and error.status == HTTPStatus.FORBIDDEN
    return False
