"""Gives a run the temporary permissions with which it blocks, unblocks or removes a user.

A block does not wait for the lock, so several runs can work at the same time. Each has its own AppRole and policy, named
`change-person-<digest of the subject>-<start time>-<random part>`.
"""

import hashlib
import re
import secrets
import time
from collections.abc import Callable
from contextlib import suppress

from ...module_utils.errors import RefusedError, SecretsError, UserError
from ..api import session
from ..api.api import Api
from ..api.operator_login import Login
from ..api.server import Server

_PREFIX = "change-person"
_NAME_RE = re.compile(rf"{_PREFIX}-(?P<user>[0-9a-f]+)-(?P<started>\d+)-[0-9a-f]+")
_EXPIRED = 3600  # seconds; longer than the token of a temporary AppRole is valid
_PAUSES = (1.0, 2.0)  # seconds before each further attempt
_OWN_TOKEN = "auth/token/lookup-self"  # noqa: S105 - a path


def run_with[Result](login: Login, api: Api, subject: str, policy: str, change: Callable[[Server], Result]) -> Result:
    """Change a user with temporary permissions, and then remove the permissions that killed runs have left.

    Args:
        login: that of a configurator.
        api: API of the active node.
        subject: the user.
        policy: text of the policy.
        change: does the work. It is repeated after a refusal, because another run for the same user can change the same
            entities, or remove this run's permissions.
    """
    user, now = hashlib.sha256(subject.encode()).hexdigest()[:12], api.health().second
    policy += f'\npath "{_OWN_TOKEN}" {{ capabilities = ["read"] }}\n'

    def attempt() -> Result:
        with session.with_temporary_policy(login, api, f"{_PREFIX}-{user}-{now}-{secrets.token_hex(4)}", policy) as server:
            result = change(server)
            server.read(_OWN_TOKEN)  # raises if the policy was removed, because the verification may then be incomplete
        # The change has succeeded, so do not fail. show_drift lists what remains.
        with suppress(SecretsError), session.as_operator(login, api) as operator:
            _remove_leftovers(operator, user, now)
        return result

    for pause in _PAUSES:
        with suppress(RefusedError, UserError):
            return attempt()
        time.sleep(pause)
    return attempt()


def _remove_leftovers(operator: Server, user: str, now: int) -> None:
    """Remove the AppRoles and policies of other runs, except those that a run for another user may still need."""
    for name in operator.names("sys/policies/acl"):
        parts = _NAME_RE.fullmatch(name)
        if parts and (parts["user"] == user or int(parts["started"]) + _EXPIRED < now):
            operator.delete(f"auth/approle/role/{name}")
            operator.delete(f"sys/policies/acl/{name}")
