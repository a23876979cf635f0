"""A command warns if it passes over another user's credential. tests/keycloak has the cases with a running oidc-agent."""

from __future__ import annotations

import pytest

from tests.integration.fedcloud_client.user import User, mytoken_server
from tests.integration.test_access import MEMBER, VO


@pytest.fixture
def ada(quick_user):
    quick_user.store("db", {"k": "v"})
    return quick_user


@pytest.fixture
def eve(ada):
    """Another user with the same home."""
    return User(ada.service, ada.home, "eve@egi.eu")


def warning_of(result):
    (warning,) = (line for line in result.stderr.splitlines() if line.startswith("Warning"))
    assert result.code == 0, result.stderr
    return warning


@pytest.mark.parametrize("line", ["put db k=w", "delete db", "copy db new", "get db", "locker create", "secrets-for-vm db"])
def test_cached_token_of_another_user(ada, eve, line):
    eve.caches_login()
    assert warning_of(ada.tries(*line.split())) == (
        f"Warning: This command uses the token in OIDC_ACCESS_TOKEN (user {ada.subject}), and ignores the cached token of "
        "eve@egi.eu. To use that instead, unset OIDC_ACCESS_TOKEN"
    )


def test_advice_names_each_credential_that_takes_precedence(ada, eve):
    eve.caches_login()
    token = ada.service.login_with(ada.variables["OIDC_ACCESS_TOKEN"])
    assert warning_of(ada.tries("list", "--vault-token", token, OIDC_SOCK="socket")).endswith(
        "omit --vault-token and add --oidc-agent-account '' and unset OIDC_ACCESS_TOKEN"
    )


def test_access_token_of_another_user_than_the_mytoken(ada, eve):
    with mytoken_server({"access_token": eve.variables["OIDC_ACCESS_TOKEN"]}) as url:
        result = ada.tries("put", "x", "k=v", FEDCLOUD_MYTOKEN="my-token", FEDCLOUD_MYTOKEN_SERVER=url)
    assert warning_of(result).endswith(f"{ada.subject} in OIDC_ACCESS_TOKEN. To use that instead, unset FEDCLOUD_MYTOKEN")


def test_earlier_login_of_another_user(ada, eve):
    eve.caches_login()
    ada.caches_login()
    assert warning_of(ada.tries("list")).endswith(
        "eve@egi.eu. To use that instead, run `fedcloud secret login` as that user"
    )


@pytest.mark.parametrize("variable", ["OIDC_AGENT_ACCOUNT", "FEDCLOUD_OIDC_AGENT_ACCOUNT"])
def test_named_account_without_an_agent(ada, variable):
    named = {variable: "work"}
    assert f"ignores the oidc-agent account work in {variable}" in warning_of(ada.tries("list", **named))
    assert "add --oidc-agent-account work" in ada.tries("list", OIDC_ACCESS_TOKEN="", **named).stderr
    assert ada.tries("list", "--oidc-agent-account=", **named).stderr == ""


def test_locker_warns_only_of_an_account_on_the_command_line(ada):
    locker = ada.locker() | {"OIDC_AGENT_ACCOUNT": "work"}
    assert ada.tries("put", "x", "k=v", **locker).stderr == ""
    assert warning_of(ada.tries("list", "--oidc-agent-account=work", **locker)).endswith("unset FEDCLOUD_LOCKER_TOKEN")


def test_no_warning_without_another_usable_folder(ada, eve):
    token = ada.variables["OIDC_ACCESS_TOKEN"]
    eve.caches_login(until=0)
    eve.caches_login(service="https://localhost:1")
    ada.caches_login(VO, [MEMBER], subject=ada.subject.upper())
    assert ada.tries("list", OIDC_ACCESS_TOKEN=token).stderr == ""
    assert ada.tries("put", "--vo", VO, ada.subject, "k=v", OIDC_AGENT_ACCOUNT="work").stderr == ""


def test_vault_token_causes_a_warning_unless_the_command_uses_it(ada):
    ada.variables["VAULT_TOKEN"] = token = ada.service.login("ben", VO)
    assert "ignores VAULT_TOKEN" in warning_of(ada.tries("list"))
    assert ada.tries("list", "--vault-token=").stderr == ""
    assert ada.tries("copy", "db", ada.subject, "--to-vo", VO).stderr == ""
    assert ada.tries("put", ada.subject, "k=v", FEDCLOUD_VAULT_TOKEN=token, OIDC_ACCESS_TOKEN="").stderr == ""


def test_secrets_for_vm_warns_if_it_prefers_the_cached_token_to_the_agent(ada):
    ada.caches_login()
    assert "ignores oidc-agent" in warning_of(ada.tries("secrets-for-vm", "db", OIDC_SOCK="socket"))
    assert "Warning" not in ada.tries("secrets-for-vm", "db", OIDC_SOCK="socket", FEDCLOUD_OIDC_AGENT_ACCOUNT="").stderr
