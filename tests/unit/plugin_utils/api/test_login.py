"""Retries and errors of login and logout. Server.request is mocked, so its own retries during an election do not apply."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, cast

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    ReconcileError,
    RefusedError,
    SecretsError,
    UnreachableError,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle

NO_LEADER = RefusedError("n1", 500, ["local node not active but active cluster node not found"], "")
ALICE = login.Credentials(Secret(""), Secret("jwt"), "operator")


@dataclass
class Node:
    """A node that accepts alice's login. Each logout fails with the next of the errors, or succeeds for None."""

    errors: list[SecretsError | None]
    revoked: list[str] = field(default_factory=list)

    def act_with(self, _token: Secret) -> None:
        """Accept any token."""

    def request(
        self, _method: str, path: str, _body: Mapping[str, Any] | None = None, *, token: Secret | None = None
    ) -> object:
        assert path == "auth/token/revoke-self"
        assert token
        if error := self.errors.pop(0):
            raise error
        self.revoked.append(token.reveal())
        return {}

    @property
    def server(self) -> Server:
        return cast("Server", self)


@pytest.fixture(autouse=True)
def _no_login(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(login, "log_in", lambda *_arguments: (Secret("hers"), {}))
    monkeypatch.setattr(login, "_PAUSE", 0.001)


@pytest.mark.parametrize("between", [NO_LEADER, UnreachableError("n1", "it did not answer")])
def test_logout_is_retried_during_an_election(between: SecretsError) -> None:
    node = Node([between, between, None])
    with login.logged_in(node.server, ALICE):
        pass
    assert node.revoked == ["hers"]


def test_refused_logout_is_not_retried() -> None:
    node = Node([RefusedError("n1", 403, ["permission denied"], "refused"), None])
    with pytest.raises(RefusedError, match="refused"), login.logged_in(node.server, ALICE):
        pass
    assert node.revoked == []


def test_logout_fails_if_an_election_outlasts_the_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(login, "ELECTION", 0.05)
    node = Node([NO_LEADER] * 10_000)
    with pytest.raises(RefusedError), login.logged_in(node.server, ALICE):
        pass


def test_refused_login_error_suggests_a_fix(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_arguments: object) -> None:
        raise RefusedError("n1", 400, ["token is expired"], "")

    monkeypatch.setattr(login, "log_in", refuse)
    with (
        pytest.raises(ReconcileError, match=r"token is expired.*OIDC_ACCESS_TOKEN"),
        login.logged_in(Node([]).server, ALICE),
    ):
        pass


def test_logout_failure_does_not_mask_the_original_error() -> None:
    node = Node([NO_LEADER])
    with pytest.raises(ValueError, match="first"), login.logged_in(node.server, ALICE):
        raise ValueError("first")


class RejectsAllTokens(Node):
    """A node that accepts no token."""

    def request(self, *_arguments: object, **_more: object) -> object:
        raise RefusedError("n1", 403, ["permission denied"], "refused")


def test_revoked_first_root_token_has_its_own_error(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a run that was killed after the revocation could never be repeated."""
    monkeypatch.setattr(root_token, "decrypt", lambda *_arguments: Secret("gone"))
    with (
        pytest.raises(root_token.RootTokenRevokedError, match="no longer valid"),
        root_token.logged_in(RejectsAllTokens([]).server, cast("Bundle", "a bundle"), []),
    ):
        pass
