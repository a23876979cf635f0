"""A command never acts as another user: which credential and service it uses, and when it stops."""

import json
import sys
from unittest import mock

import pytest

from testkit.local.fedcloud.user import User, mytoken_server, published
from testkit.local.personas import MEMBER, VO
from testkit.stand_ins import broken_network as network

STORED = {"k": "v"}
CHANGES = [
    "put db k=w",
    "patch db k=w",
    "delete db",
    "delete -r . --force",
    "copy db new",
    "copy -r . new",
    "copy -r . new --dry-run",
    "undo db",
    "locker create",
]


@pytest.fixture
def ada(quick_user):
    quick_user.store("db", STORED)
    return quick_user


@pytest.fixture
def eve(ada):
    """Another user with the same home."""
    user = User(ada.service, ada.home, f"eve.{ada.subject}")
    user.store("db", STORED)
    return user


@pytest.fixture
def agent(ada, eve, monkeypatch):
    """A mock of oidc-agent, for the library and for `oidc-token`. The account `egi` is Ada's, and `other` is Eve's."""
    monkeypatch.setattr(sys, "path", [*sys.path, str(published())])
    accounts = {"egi": ada.variables.pop("OIDC_ACCESS_TOKEN"), "other": eve.variables["OIDC_ACCESS_TOKEN"]}
    for name, token in accounts.items():
        (ada.home / f"{name}.account").write_text(token)
    program = ada.home / "oidc-token"
    program.write_text('#!/bin/sh\ncat "$4.account" 2> /dev/null || { echo No account configured >&2; exit 1; }\n')
    program.chmod(0o755)
    ada.variables |= {"OIDC_SOCK": str(ada.home / "socket"), "PATH": f"{ada.home}:{ada.variables['PATH']}"}

    def get_access_token(account, **_):
        if not (file := ada.home / f"{account}.account").exists():
            raise sys.modules["liboidcagent"].OidcAgentError("No account configured with that short name")
        return file.read_text()

    with mock.patch("liboidcagent.get_access_token", get_access_token):
        yield


def service_token(user):
    return user.service.login_with(user.service.checkin.token(user.subject))


def users_of_both_commands(user, *options, **variables):
    """Return whose folder `fedcloud secret` and `secrets-for-vm` use."""
    subject = json.loads(user.runs("whoami", "-f", "json", *options, **variables))["subject"]
    data = user.runs("secrets-for-vm", "db", *options, **variables)
    return {subject, data.partition('"db": "secrets/users/')[2].partition("/")[0]}


@pytest.mark.usefixtures("agent")
def test_an_account_on_the_command_line_lasts_for_one_command(ada, eve):
    ada.runs("put", "db", "k=eve", "--oidc-agent-account", "other")
    ada.runs("put", "db", "k=ada")
    assert (ada.stored("db"), eve.stored("db"), list(ada.home.rglob("config.yaml"))) == ({"k": "ada"}, {"k": "eve"}, [])


@pytest.mark.parametrize("blank", ["", "\n"])
@pytest.mark.parametrize("command", ["put db k=w", "get db", "secrets-for-vm db"])
@pytest.mark.parametrize(
    "variable",
    [*(f"FEDCLOUD_{name}" for name in ("LOCKER_TOKEN", "VAULT_TOKEN", "MYTOKEN")), "OIDC_ACCESS_TOKEN", "VAULT_TOKEN"],
)
def test_an_empty_variable_does_not_select_the_cached_token(ada, variable, command, blank):
    ada.caches_login()
    result = ada.tries(*command.split(), **{variable: blank})
    assert (result.code, result.out, f"in {variable} is empty" in result.stderr, ada.stored("db")) == (1, b"", True, STORED)


@pytest.mark.parametrize("option", ["--locker-token", "--vault-token", "--mytoken", "--oidc-access-token"])
def test_an_empty_option_does_not_select_a_variable(ada, option):
    result = ada.tries("put", "new", "k=v", option, "")
    assert (result.code, f"in {option} is empty" in result.stderr, ada.stored("new")) == (1, True, None)


def test_empty_credentials_of_a_vo_a_new_locker_and_an_orchestrator_are_errors(ada):
    ada.caches_login(VO, [MEMBER])
    assert "VAULT_TOKEN is empty" in ada.tries("put", "--vo", VO, ada.subject, "k=v", VAULT_TOKEN="").stderr
    assert "FEDCLOUD_MYTOKEN is empty" in ada.tries("locker", "create", FEDCLOUD_MYTOKEN="").stderr
    assert "VAULT_ROLE_ID is empty" in ada.tries("secrets-for-vm", "db", VAULT_ROLE_ID="").stderr


def test_an_empty_credential_of_a_lower_rank_is_harmless(ada):
    assert ada.tries("put", "db", "k=w", VAULT_TOKEN="").stderr == ""
    assert ada.stored("db") == {"k": "w"}


def test_a_failed_mytoken_does_not_select_the_access_token(ada):
    with mytoken_server({}) as url:
        result = ada.tries("put", "db", "k=w", FEDCLOUD_MYTOKEN="wrong", FEDCLOUD_MYTOKEN_SERVER=url)
    assert (result.code, "returned no access token" in result.stderr, ada.stored("db")) == (1, True, STORED)


@pytest.mark.usefixtures("agent")
@pytest.mark.parametrize("command", ["list", "secrets-for-vm db"])
def test_a_missing_account_is_an_error_unless_it_is_the_default(ada, command):
    (ada.home / "egi.account").unlink()
    ada.caches_login()
    named = ada.tries(*command.split(), FEDCLOUD_OIDC_AGENT_ACCOUNT="work")
    assert (named.code, "no access token for work" in named.stderr, ada.tries(*command.split()).code) == (1, True, 0)


@pytest.mark.parametrize("line", CHANGES)
def test_credentials_of_two_users_stop_a_change(ada, eve, line):
    eve.caches_login()
    with ada.audited() as requests:
        result = ada.tries(*line.split())
    assert result.stderr == (
        f"Error: Nothing was changed: the token in OIDC_ACCESS_TOKEN (user {ada.subject}) and the cached token (user "
        f"{eve.subject}) are two users. To keep only one, unset OIDC_ACCESS_TOKEN, or run `fedcloud secret logout`\n"
    )
    assert (result.code, {path for _, path in requests}) == (1, {"auth/jwt/login", "auth/token/revoke-self"})


@pytest.mark.parametrize("line", ["get db", "get -r", "list", "whoami", "secrets-for-vm db"])
def test_credentials_of_two_users_do_not_stop_a_read(ada, eve, line):
    eve.caches_login()
    result = ada.tries(*line.split())
    assert (result.code, result.stderr.count(f"ignores the cached token (user {eve.subject})")) == (0, 1)


@pytest.mark.parametrize("other", ["VAULT_TOKEN", "FEDCLOUD_VAULT_TOKEN", "FEDCLOUD_OIDC_ACCESS_TOKEN", "login"])
def test_each_kind_of_credential_is_compared(ada, eve, other):
    ada.caches_login()
    if other == "login":
        eve.caches_login()
    else:
        ada.variables[other] = eve.variables["OIDC_ACCESS_TOKEN"] if "ACCESS" in other else service_token(eve)
    result = ada.tries("put", "db", "k=w")
    assert ("are two users" in result.stderr, ada.stored("db"), eve.stored("db")) == (True, STORED, STORED)


@pytest.mark.parametrize("line", ["copy db {} --to-vo", "copy -r . {} --to-vo", "copy {}/shared new --from-vo"])
@pytest.mark.parametrize("for_vo", ["login", "VAULT_TOKEN"])
def test_a_copy_needs_the_same_user_for_both_folders(ada, eve, line, for_vo):
    root, words = ada.service.server.client(), [*line.format(ada.subject).split(), VO]
    root.write(f"secrets/vos/{VO}/{ada.subject}/shared", STORED)
    if for_vo == "login":
        eve.caches_login(VO, [MEMBER])
    else:
        ada.variables[for_vo] = ada.service.device(eve.subject, VO, [MEMBER])

    with ada.audited() as requests:
        result = ada.tries(*words)

    assert (result.code, f"(user {eve.subject})" in result.stderr) == (1, True), result.stderr
    assert [path for _, path in requests if path.startswith("secrets/")] == []
    ada.runs(*words, "--vault-token", ada.service.device(ada.subject, VO, [MEMBER]))


def test_a_copy_between_vos_needs_the_same_user_too(ada, eve):
    ada.caches_login(VO, [MEMBER])
    file = eve.caches_login(VO, [MEMBER])
    file.write_text(file.read_text().replace(VO, "vo.other"))
    assert "cannot act for two users" in ada.tries("copy", "a", "b", "--from-vo", VO, "--to-vo", "vo.other").stderr


def test_a_users_access_token_and_vo_token_copy_together(ada):
    ada.runs("copy", "db", ada.subject, "--to-vo", VO, VAULT_TOKEN=ada.service.device(ada.subject, VO, [MEMBER]))
    assert ada.service.server.client().read(f"secrets/vos/{VO}/{ada.subject}") == STORED


@pytest.mark.parametrize("variable", ["VAULT_TOKEN", "FEDCLOUD_VAULT_TOKEN"])
@pytest.mark.parametrize(
    "line",
    ["delete db", f"delete db --vo {VO}", f"get db --vo {VO}", "locker create", f"secrets-for-vm secrets/vos/{VO}/db"],
)
def test_an_expired_token_is_named_with_its_variable(ada, line, variable):
    ada.caches_login(VO, [MEMBER])
    token = ada.service.device(ada.subject, VO, [MEMBER])
    ada.service.server.client(token).write("auth/token/revoke-self", {})
    result = ada.tries(*line.split(), **{variable: token})
    assert (result.code, result.stderr.endswith(f"or unset {variable}\n")) == (1, True), result.stderr


@pytest.mark.usefixtures("agent")
def test_an_option_decides_between_two_users(ada, eve):
    token = eve.variables["OIDC_ACCESS_TOKEN"]
    eve.caches_login()
    assert "are two users" in ada.tries("put", "db", "k=w").stderr
    ada.runs("put", "db", "k=ada", "--oidc-agent-account", "egi")
    ada.runs("put", "db", "k=eve", "--oidc-access-token", token)
    assert (ada.stored("db"), eve.stored("db")) == ({"k": "ada"}, {"k": "eve"})


def test_logins_that_cannot_select_another_folder_stop_nothing(ada, eve):
    token = ada.variables["OIDC_ACCESS_TOKEN"]
    eve.caches_login(until=0)
    eve.caches_login(service="https://other.invalid")
    ada.caches_login(VO, [MEMBER], subject=ada.subject.upper())
    ada.runs("put", "db", "k=w", OIDC_ACCESS_TOKEN=token)
    eve.caches_login()
    ada.runs("put", "--vo", VO, ada.subject, "k=v")
    assert ada.stored("db") == {"k": "w"}


@pytest.mark.usefixtures("agent")
def test_both_commands_use_one_order_of_credentials(ada):
    names = ("FEDCLOUD_VAULT_TOKEN", "FEDCLOUD_MYTOKEN", "OIDC_SOCK", "OIDC_ACCESS_TOKEN", "VAULT_TOKEN", "login")
    users = {name: User(ada.service, ada.home, f"{number}.{ada.subject}") for number, name in enumerate(names)}
    users["OIDC_SOCK"] = ada
    users["login"].caches_login()
    with mytoken_server({"access_token": users["FEDCLOUD_MYTOKEN"].variables["OIDC_ACCESS_TOKEN"]}) as url:
        ada.variables |= {
            "FEDCLOUD_MYTOKEN": "my-token",
            "FEDCLOUD_MYTOKEN_SERVER": url,
            "OIDC_ACCESS_TOKEN": users["OIDC_ACCESS_TOKEN"].variables["OIDC_ACCESS_TOKEN"],
            **{name: service_token(users[name]) for name in ("FEDCLOUD_VAULT_TOKEN", "VAULT_TOKEN")},
        }
        for name, user in users.items():
            user.store("db", STORED)
            assert users_of_both_commands(ada) == {user.subject}, name
            ada.variables.pop(name, None)


@pytest.mark.usefixtures("agent")
def test_an_empty_account_turns_the_agent_off(ada, eve):
    eve.caches_login()
    assert users_of_both_commands(ada, "--oidc-agent-account=") == {eve.subject}
    assert users_of_both_commands(ada, FEDCLOUD_OIDC_AGENT_ACCOUNT="") == {eve.subject}


@pytest.mark.parametrize("command", ["list", f"list --vo {VO}", "locker create", "secrets-for-vm db"])
def test_vault_token_is_not_sent_to_another_service_than_that_of_vault_addr(ada, command):
    del ada.variables["OIDC_ACCESS_TOKEN"]
    ada.variables["FEDCLOUD_VAULT_ENDPOINT"] = ada.variables.pop("VAULT_ADDR")
    token = service_token(ada)
    with ada.audited() as requests:
        result = ada.tries(*command.split(), VAULT_TOKEN=token)
    assert ("VAULT_TOKEN is sent only to the service in VAULT_ADDR" in result.stderr, requests) == (True, [])


def test_secrets_for_vm_stops_if_the_settings_name_two_services(ada, authority):
    (ada.home / "own.yaml").write_text(f"vault_endpoint: {ada.variables['VAULT_ADDR']}\n")
    with network.relay(ada.service.server.cluster.servers[0], authority) as other:
        ada.variables |= {"VAULT_ADDR": f"https://localhost:{other.server_port}", "VAULT_TOKEN": "s.horse"}
        ada.variables["FEDCLOUD_CONFIG_FILE"] = str(ada.home / "own.yaml")
        result = ada.tries("secrets-for-vm", "db")
        assert ada.values("db") == STORED
    assert (result.code, "Give both the same address" in result.stderr, other.seen) == (1, True, [])


@pytest.mark.parametrize("command", ["put db k=w", "secrets-for-vm db"])
@pytest.mark.parametrize("content", ["locker_token: 'horse", "horse", None])
def test_a_broken_or_missing_file_of_settings_is_an_error(ada, command, content):
    if content:
        (ada.home / "own.yaml").write_text(content)
    result = ada.tries(*command.split(), FEDCLOUD_CONFIG_FILE=str(ada.home / "own.yaml"))
    assert (result.code, "own.yaml" in result.stderr, "horse" in result.stderr, ada.stored("db")) == (1, True, False, STORED)


def test_an_unknown_undo_mode_is_an_error(ada):
    result = ada.tries("put", "db", "k=w", FEDCLOUD_UNDO="require")
    assert (result.code, "Use 0, 1 or required" in result.stderr, ada.stored("db")) == (1, True, STORED)


def test_the_service_decides_which_claim_names_the_folder(ada, eve):
    root = ada.service.server.client()
    root.write("auth/jwt/role/by-person", root.read("auth/jwt/role/personal") | {"user_claim": "voperson_id"})
    token = ada.service.checkin.token(ada.subject, voperson_id=eve.subject)
    assert users_of_both_commands(ada, OIDC_ACCESS_TOKEN=token, FEDCLOUD_VAULT_ROLE="by-person") == {eve.subject}
    assert users_of_both_commands(ada, OIDC_ACCESS_TOKEN=token) == {ada.subject}
