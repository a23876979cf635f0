"""`fedcloud secret login` and `logout`, and which login a command uses."""

import json
import socket
import stat
import subprocess
import sys

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.fedcloud.user import User, mytoken_server, published
from testkit.local.personas import MEMBER, READER, VO, WRITER
from testkit.paths import ROOT
from testkit.stand_ins import broken_network as network

DAY = 86400


def cached_tokens(user):
    """Return the file of each cached login with its token, the oldest first."""
    files = sorted((user.home / ".config/fedcloud/logins").iterdir())
    return {file: json.loads(file.read_text().splitlines()[0])["token"] for file in files}


def test_a_user_without_a_vo_logs_in_for_at_most_a_day(user):
    result = user.logs_in()

    ((file, token),) = cached_tokens(user).items()
    assert (result.code, result.out, token in result.stderr) == (0, b"", False), result.stderr
    assert [stat.S_IMODE(each.stat().st_mode) for each in (file, file.parent)] == [0o600, 0o700]
    user.runs("put", "first", "k=v")
    assert user.stored("first") == {"k": "v"}
    assert DAY - 600 < user.look_up(token)["ttl"] <= DAY
    renewed = user.service.server.client(token).write("auth/token/renew-self", {"increment": "100h"})
    assert renewed["auth"]["lease_duration"] <= DAY
    assert user.tries("list", "--vo", VO).code == 2
    user.service.server.client().write(f"secrets/{user.subject}/old", {"k": "v"})
    assert user.runs("list", "-r").split() == ["first", f"../../{user.subject}/old"]


def test_members_and_writers_log_in_for_their_vos(user):
    assert "not a member" in user.logs_in("--vo", VO, entitlements=[READER]).stderr
    assert cached_tokens(user) == {}
    user.logs_in("--vo", VO, entitlements=[MEMBER])
    user.logs_in("--vo", "vo.reading.egi.eu", entitlements=[READER])
    assert "vo.reading.egi.eu.writers" in user.tries("put", "--vo", "vo.reading.egi.eu", "x", "k=v").stderr
    user.logs_in("--vo", "vo.reading.egi.eu.writers", entitlements=[READER, WRITER])
    assert user.tries("put", "--vo", "vo.reading.egi.eu.writers", "x", "k=v").stderr.endswith(
        "write: --vo vo.reading.egi.eu\n"
    )

    for vo in (VO, "vo.reading.egi.eu"):
        user.runs("put", "--vo", vo, user.subject, f"k={vo}")
        assert user.service.server.client().read(f"secrets/vos/{vo}/{user.subject}") == {"k": vo}
    user.runs("put", "own", "k=v")
    for path in ("own", f"secrets/vos/{VO}/{user.subject}"):
        command = [sys.executable, ROOT / "files/delivery/secrets-for-vm", "--tokens", f"name={path}"]
        subprocess.run(command, env=user.variables, capture_output=True, check=True)
    assert user.runs("get", "own", "k") == "v", "secrets-for-vm does not end the login"


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"FEDCLOUD_LOCKER_TOKEN": "s.wrong"}, "The locker has expired"),
        ({"FEDCLOUD_LOCKER_TOKEN": "\n"}, "is empty"),
        ({"FEDCLOUD_VAULT_TOKEN": "s.wrong"}, "The token is not valid"),
        ({"OIDC_ACCESS_TOKEN": "wrong"}, "The access token is not valid"),
        ({"FEDCLOUD_MYTOKEN": "wrong", "FEDCLOUD_MYTOKEN_SERVER": "https://localhost:1"}, "returned no access token"),
    ],
    ids=str,
)
def test_failed_credentials_never_fall_back_to_the_cached_token(user, variables, expected):
    user.caches_login()
    result = user.tries("put", "x", "k=v", **variables)
    assert (result.code, expected in result.stderr, user.stored("x")) == (1, True, None), result.stderr


def test_a_cached_token_is_sent_to_no_other_service(user, authority):
    file = user.caches_login()
    with network.relay(user.service.server.cluster.servers[0], authority) as other:
        there = {"VAULT_ADDR": f"https://localhost:{other.server_port}", "SSL_CERT_FILE": str(authority.ca_file)}
        messages = [user.tries(*arguments, **there).stderr for arguments in (["list"], ["locker", "create"], ["logout"])]

    assert (other.seen, file.exists()) == ([], True)
    assert ("No login found" in messages[0], "No login found" in messages[1], "still logged in" in messages[2]) == (
        True,
    ) * 3, messages


def test_a_cached_token_that_others_can_read_is_refused_but_can_be_revoked(user):
    user.caches_login().chmod(0o640)
    assert "Another user can read" in user.tries("list").stderr
    assert "Revoked the token" in user.tries("logout").stderr


def test_an_expired_cached_token_is_reported(user):
    user.caches_login(until=0)
    result = user.tries("list")
    assert (result.code, "1970-01-01 00:00" in result.stderr, "fedcloud secret login" in result.stderr) == (1, True, True)


def test_a_locker_cannot_outlive_its_login_and_logout_counts_the_deleted_lockers(user):
    user.logs_in()
    (first,) = cached_tokens(user).values()
    refused = user.tries("locker", "create", "--ttl", "24h")
    assert (refused.code, refused.out, "Omit --ttl" in refused.stderr) == (1, b"", True), refused.stderr
    lockers = [user.locker(*options)["FEDCLOUD_LOCKER_TOKEN"] for options in ([], ["--ttl", "10m"])]
    assert DAY - 600 < user.look_up(lockers[0])["ttl"] <= user.look_up(first)["ttl"], (
        "the short locker has not cut the login"
    )
    user.logs_in()
    tokens = [*cached_tokens(user).values(), *lockers]
    assert user.look_up(lockers[1])["creation_ttl"] == 600, "a new login ends nothing"

    result = user.tries("logout")

    assert (result.code, "2 lockers" in result.stderr, cached_tokens(user)) == (0, True, {}), result.stderr
    for token in tokens:
        with pytest.raises(RefusedError, match="403"):
            user.service.server.client(token).read("auth/token/lookup-self")
    assert "Nothing was revoked" in user.tries("logout").stderr


def test_a_token_stays_cached_if_it_cannot_be_revoked(user):
    file = user.caches_login(service="https://localhost:1")
    result = user.tries("logout", VAULT_ADDR="https://localhost:1")
    assert (result.code, "is still cached" in result.stderr, file.exists()) == (1, True, True)


def test_an_access_token_can_create_a_long_lived_locker(user):
    token = user.locker("--ttl", "100h")["FEDCLOUD_LOCKER_TOKEN"]
    assert user.look_up(token)["creation_ttl"] == 360_000
    assert "lasts only 768h" in user.tries("locker", "create", "--ttl", "1000h").stderr


def test_a_mytoken_logs_in(user):
    with mytoken_server({"access_token": user.variables.pop("OIDC_ACCESS_TOKEN")}) as url:
        user.runs("put", "x", "k=mine", FEDCLOUD_MYTOKEN="my-token", FEDCLOUD_MYTOKEN_SERVER=url)
        user.runs("locker", "create", "--mytoken", "my-token", "--mytoken-server", url, OIDC_ACCESS_TOKEN="")

    assert user.stored("x") == {"k": "mine"}


def test_missing_oidc_agent_is_an_error_only_if_an_agent_account_is_given(user):
    user.caches_login()
    gone = {"OIDC_SOCK": str(user.home / "gone"), "PYTHONPATH": f"{user.variables['PYTHONPATH']}:{published()}"}
    user.runs("put", "x", "k=v", **gone)
    assert "oidc-agent returned no access token" in user.tries("get", "x", "--oidc-agent-account", "egi", **gone).stderr


def test_config_file_overrides_the_environment_and_options_override_both(user):
    locker = user.locker()["FEDCLOUD_LOCKER_TOKEN"]
    (user.home / "own.yaml").write_text(f"locker_token: {locker}\nvault_endpoint: {user.variables['VAULT_ADDR']}/\n")
    variables = {"FEDCLOUD_CONFIG_FILE": "own.yaml", "FEDCLOUD_VAULT_ENDPOINT": "localhost:1", "FEDCLOUD_LOCKER_TOKEN": "x"}

    user.runs("put", "x", "k=locker", **variables)
    other = user.runs("locker", "create").strip()
    user.runs("put", "x", "k=other", "--locker-token", other, **variables)

    values = [user.runs("get", "x", "k", "--locker-token", f"\ufeff{token}\r\n") for token in (locker, other)]
    assert values == ["locker", "other"]


@pytest.mark.parametrize(
    ("vo", "variables", "expected"),
    [
        (VO, {}, f"fedcloud secret login --vo {VO}"),
        (VO, {"FEDCLOUD_LOCKER_TOKEN": "a-locker"}, "Unset FEDCLOUD_LOCKER_TOKEN"),
        ("", {"VAULT_TOKEN": "a-token"}, "Give the name of a VO"),
        ("..", {"VAULT_TOKEN": "a-token"}, "Give the name of a VO"),
    ],
)
def test_unusable_vo_option_fails_without_falling_back_to_the_personal_folder(user, vo, variables, expected):
    result = user.tries("put", "--vo", vo, "db", "k=v", **variables)
    assert (result.code, expected in result.stderr, user.stored("db")) == (2, True, None), result.stderr


@pytest.mark.parametrize("nodes", ["", "{0}={0}"])
def test_the_error_for_an_unknown_ca_names_the_variable_to_set(user, nodes):
    ca, environment = user.variables.pop("SSL_CERT_FILE"), {"EGI_SECRETS_NODES": nodes.format(user.variables["VAULT_ADDR"])}

    result = user.tries("list", **environment)

    assert (
        result.code,
        result.stderr.count("\n"),
        result.stderr.count("https://"),
        "Set SSL_CERT_FILE" in result.stderr,
    ) == (
        1,
        1,
        1,
        True,
    )
    for name in ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "VAULT_CACERT"):
        user.runs("put", "x", "k=v", **environment, **{name: ca})


@pytest.mark.parametrize(
    ("command_line", "revoked"),
    [("get db", 1), ("get none", 1), ("run db -- true", 1), ("locker create --num-uses -1", 1), ("locker create", 0)],
)
def test_a_command_revokes_its_own_login_unless_a_locker_needs_it(user, command_line, revoked):
    user.store("db", {"k": "v"})
    with user.audited() as requests:
        user.tries(*command_line.split())
    assert requests.count(("update", "auth/token/revoke-self")) == revoked


def test_a_rotated_mytoken_causes_a_warning(user):
    with mytoken_server({"access_token": user.variables["OIDC_ACCESS_TOKEN"], "token_update": {"mytoken": "horse"}}) as url:
        result = user.tries("put", "x", "k=v", FEDCLOUD_MYTOKEN="my-token", FEDCLOUD_MYTOKEN_SERVER=url)
    assert (result.code, "rotated" in result.stderr, "horse" in result.stderr) == (0, True, False)


def for_vm(user, **variables):
    """Run secrets-for-vm with only the standard library, and return its messages. It can reach no other host."""
    command = [sys.executable, "-IS", ROOT / "files/delivery/secrets-for-vm", "db"]
    environment = user.variables | {"https_proxy": "http://127.0.0.1:1", "no_proxy": "localhost"} | variables
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False).stderr


@pytest.mark.parametrize("source", ["variables", "config.yaml"])
def test_secrets_for_vm_uses_the_settings_of_fedcloud_before_a_cached_login(user, source):
    user.store("db", {"k": "v"})
    User(user.service, user.home, "another@egi.eu").caches_login()
    token, url = user.service.login_with(user.variables.pop("OIDC_ACCESS_TOKEN")), user.variables.pop("VAULT_ADDR")
    if source == "variables":
        user.variables |= {"FEDCLOUD_VAULT_ENDPOINT": url, "FEDCLOUD_VAULT_TOKEN": token}
    else:
        (user.home / ".config/fedcloud/config.yaml").write_text(f"vault_endpoint: {url}\nvault_token: '{token}' # mine\n")
    assert f"secrets/users/{user.subject}/db: can be opened once" in for_vm(user)


def test_login_says_that_the_provider_is_down(user, monkeypatch):
    user.caches_login()  # the server caches the provider's endpoints
    monkeypatch.setattr(user.service.checkin, "is_away", True)
    result = user.tries("login")
    assert (result.code, "Check-in, which may be down" in result.stderr) == (1, True), result.stderr


@pytest.mark.parametrize("command", ["get", "secrets-for-vm"])
def test_command_without_a_terminal_gives_up_on_an_agent_that_hangs(quick_user, monkeypatch, command):
    monkeypatch.setattr(sys, "path", [*sys.path, str(published())])  # for liboidcagent
    monkeypatch.setattr("egi_secrets_client.base.agent.AGENT_NOTICE_SECONDS", 0)
    monkeypatch.setattr("egi_secrets_client.base.agent.AGENT_TIMEOUT", 1)
    program = quick_user.home / "oidc-token"
    program.write_text("#!/bin/sh\nexec /bin/sleep 600\n")
    program.chmod(0o755)
    with socket.socket(socket.AF_UNIX) as agent:
        agent.bind("socket")
        agent.listen()
        result = quick_user.tries(command, "db", OIDC_ACCESS_TOKEN="", OIDC_SOCK="socket", PATH=str(quick_user.home))
    notice, error = result.stderr.splitlines()
    assert (result.code, notice.startswith("Waiting for"), "in time" in error) == (1, True, True), result.stderr
