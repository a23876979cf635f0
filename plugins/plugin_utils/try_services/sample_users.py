"""The users of the test of a release: their logins, and what they must not be able to do."""

from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from ...module_utils.errors import RefusedError
from ..api.login import OPERATORS_AUTH
from ..api.transport import Secret
from .own_issuer import OwnIssuer
from .sample_service import CLAIM, DOMAIN, OTHER_VO, READ_ONLY_VO, VO
from .server import Configured

PERSONAL_SECRET, VO_SECRET = f"secrets/users/owner@{DOMAIN}/test", f"secrets/vos/{VO}/test"
_READ_ONLY_SECRET = f"secrets/vos/{READ_ONLY_VO}/test"
_CONTENT = {"key": "value"}
_LOCKER = {"policies": ["default"], "ttl": "10m", "num_uses": 1000, "renewable": False}  # the fields of EGI's clients


@dataclass(frozen=True)
class Client:
    """The holder of a token on the temporary server."""

    server: Configured
    token: str

    def ask(self, method: str, path: str, body: Mapping[str, object] | None = None, wrap_ttl: str = "") -> dict[str, Any]:
        """Return the content of the response. Raise NodeError if the request fails."""
        token = Secret(self.token) if self.token else None
        return self.server.anonymous.request(method, path, body, token=token, wrap_ttl=wrap_ttl) or {}

    def may(self, method: str, path: str, body: Mapping[str, object] | None = None) -> bool:
        """Send a request, and return whether it has succeeded."""
        try:
            self.ask(method, path, body)
        except RefusedError as error:
            return error.status == HTTPStatus.OK  # the access was allowed, although the response is empty or damaged
        return True


class Users:
    """Logs the users in. A later change of a policy also applies to their tokens.

    Attributes:
        owner: the user whose folder has `PERSONAL_SECRET`.
        member: the same user, with the role of the VO whose folder has `VO_SECRET`.
        locker: a locker of that user.
    """

    def __init__(self, server: Configured, issuer: OwnIssuer) -> None:
        def log_in(name: str, role: str) -> Client:
            login = {"role": role, "jwt": issuer.token({"sub": f"{name}@{DOMAIN}", CLAIM: [role]})}
            return Client(server, _token(Client(server, "").ask("POST", f"auth/{OPERATORS_AUTH}/login", login)))

        self.owner, self.member = log_in("owner", "personal"), log_in("owner", VO)
        self.locker = Client(server, _token(self.owner.ask("POST", "auth/token/create", _LOCKER)))
        self._other, self._writer, self._reader = (log_in("other", role) for role in ("personal", OTHER_VO, READ_ONLY_VO))
        self._root = server.root

    def leaks(self) -> list[str]:
        """Return a message for each access that the server allows, and must not. This replaces the secrets."""
        forbidden = (
            (self._other, PERSONAL_SECRET, "A user can {} another user's secrets."),
            (self._other, VO_SECRET, "A user who is not a member can {} a VO's secrets."),
            (self._writer, PERSONAL_SECRET, "A VO's writer can {} another user's secrets."),
            (self._writer, VO_SECRET, "A VO's writer can {} another VO's secrets."),
            (self._reader, PERSONAL_SECRET, "A VO's reader can {} another user's secrets."),
            (self._reader, VO_SECRET, "A VO's reader can {} another VO's secrets."),
            (self.locker, PERSONAL_SECRET, "A locker can {} its owner's secrets."),
            (self.locker, VO_SECRET, "A locker can {} a VO's secrets."),
        )
        found = [(message, self._rights(client, path)) for client, path, message in forbidden]
        changes = [right for right in self._rights(self._reader, _READ_ONLY_SECRET) if right not in ("read", "list")]
        found.append(("A VO's reader can {} that VO's secrets.", changes))
        return [message.format(" and ".join(rights)) for message, rights in found if rights]

    def _rights(self, client: Client, path: str) -> list[str]:
        """Return what a client can do with a secret, and in its folder. The secret exists before and afterwards."""
        folder = path.rpartition("/")[0]
        self._root.write(path, _CONTENT)
        tried = {
            "read": client.may("GET", path),
            "list": client.may("LIST", f"{folder}/"),
            "create": client.may("POST", f"{folder}/new", _CONTENT),
            "overwrite": client.may("POST", path, _CONTENT),
            "delete": client.may("DELETE", path),
        }
        if tried["create"] or tried["delete"]:
            self._root.delete(f"{folder}/new")
            self._root.write(path, _CONTENT)
        return [right for right, succeeded in tried.items() if succeeded]


def _token(response: dict[str, Any]) -> str:
    return str(response["auth"]["client_token"])
