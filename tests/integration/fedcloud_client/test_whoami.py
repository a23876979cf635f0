"""What `whoami` shows, and what commands say when oidc-agent is ignored or fails."""

import json
import socket
import sys
from datetime import datetime
from unittest import mock

import pytest
from egi_secrets_client.base.credentials import claims_in

from testkit.local.fedcloud.user import User, published
from testkit.local.personas import MEMBER, READER, VO, WRITER

READING = "vo.reading.egi.eu"


@pytest.fixture
def ada(quick_user):
    return quick_user


@pytest.fixture
def agent(ada, monkeypatch):
    """A mock of the call to Ada's oidc-agent. tests/keycloak uses a real agent."""
    monkeypatch.setattr(sys, "path", [*sys.path, str(published())])
    ada.variables["OIDC_SOCK"] = "socket"
    with mock.patch("liboidcagent.get_access_token", return_value=ada.variables.pop("OIDC_ACCESS_TOKEN")) as call:
        yield call


def whoami(user, *options, **variables):
    return json.loads(user.runs("whoami", "-f", "json", *options, **variables))


def test_access_token(ada):
    identity = whoami(ada)
    expires = datetime.fromisoformat(identity.pop("expires")).timestamp()
    assert expires == int(claims_in(ada.variables["OIDC_ACCESS_TOKEN"])["exp"])
    assert identity == {
        "service": ada.variables["VAULT_ADDR"],
        "subject": ada.subject,
        "credential": "the token in OIDC_ACCESS_TOKEN",
        "ignored": [],
        "folder": f"secrets/users/{ada.subject}/",
        "access": None,
    }


def test_ignored_credentials_are_shown_without_their_tokens(ada, agent):
    User(ada.service, ada.home, "eve@egi.eu").caches_login()
    ada.variables["VAULT_TOKEN"] = ada.service.login("ben", VO)

    assert ada.runs("whoami").splitlines()[1:] == [
        f"Subject:    {ada.subject}",
        "Credential: the oidc-agent account egi",
        "Ignored:    the token in VAULT_TOKEN",
        "Ignored:    a cached token (user eve@egi.eu)",
        "Expires:    unknown. Each command logs in again",
        f"Folder:     secrets/users/{ada.subject}/",
    ]
    in_vo = whoami(ada, "--vo", VO)
    assert (in_vo["subject"], in_vo["credential"]) == ("ben@egi.eu", "the token in VAULT_TOKEN")
    assert in_vo["ignored"][0] == {"credential": "the oidc-agent account egi", "subject": ada.subject}
    assert ada.variables["VAULT_TOKEN"] not in str(in_vo)


def test_cached_token_is_checked_at_the_service(ada):
    token = json.loads(ada.caches_login().read_text())["token"]
    expires = datetime.fromisoformat(ada.look_up(token)["expire_time"]).replace(microsecond=0)
    assert datetime.fromisoformat(whoami(ada)["expires"]) == expires
    ada.service.server.client(token).write("auth/token/revoke-self", {})
    assert "was revoked" in ada.tries("whoami").stderr


@pytest.mark.parametrize(
    ("role", "access"), [(READING, "read only"), (f"{READING}.writers", "read and write"), (VO, "none")]
)
def test_access_to_a_vo(ada, role, access):
    ada.variables["VAULT_TOKEN"] = ada.service.device(ada.subject, role, [MEMBER, READER, WRITER])
    assert ada.runs("whoami", "--vo", READING).endswith(f"Access:     {access}\n")
    assert (ada.tries("put", "--vo", READING, ada.subject, "k=v").code == 0) == ("write" in access)


def test_access_through_another_policy_is_found_without_a_change(ada):
    root, path = ada.service.server.client(), f"secrets/vos/{VO}/egi-secrets-probe"
    root.write(path, {"k": "v"})
    assert whoami(ada, "--vo", VO, VAULT_TOKEN=ada.service.server.root)["access"] == {"read": True, "write": True}
    assert root.read(path) == {"k": "v"}
    root.delete(path)


def test_access_of_a_job_to_a_subfolder(ada):
    root = ada.service.server.client()
    root.write("sys/policies/acl/ci", {"policy": f'path "secrets/vos/{VO}/ci/*" {{ capabilities = ["read", "list"] }}'})
    root.write("auth/approle/role/ci", {"token_policies": ["ci"]})
    secret_id = root.write("auth/approle/role/ci/secret-id", {})["data"]["secret_id"]
    login = root.write("auth/approle/login", {**root.read("auth/approle/role/ci/role-id"), "secret_id": secret_id})
    ada.variables["VAULT_TOKEN"] = login["auth"]["client_token"]

    top, below = (ada.tries("whoami", "--vo", VO, *path) for path in ([], ["ci"]))

    assert (top.out.endswith(b"none\n"), "Only the top folder was checked" in top.stderr) == (True, True)
    assert (below.out.decode().endswith(f"/{VO}/ci/\nAccess:     read only\n"), below.stderr) == (True, "")
    assert ada.tries("whoami", "ci").code == 2


@pytest.mark.parametrize("command", ["whoami", f"whoami --vo {VO}", "get db", "put db k=v"])
def test_locker_in_the_wrong_variable_loses_one_use(ada, command):
    (token,) = ada.locker("--num-uses", "2").values()
    result = ada.tries(*command.split(), FEDCLOUD_VAULT_TOKEN=token)
    assert ("set FEDCLOUD_LOCKER_TOKEN" in result.stderr, ada.look_up(token)["num_uses"]) == (True, 1)
    assert result.code == (0 if "--vo" in command else 1)


def test_no_use_of_a_locker_is_consumed(ada):
    (token,) = ada.locker("--num-uses", "2").values()
    assert whoami(ada, FEDCLOUD_LOCKER_TOKEN=token)["folder"] == "cubbyhole/"
    assert whoami(ada, VAULT_TOKEN=token)["subject"] == ada.subject
    assert ada.look_up(token)["num_uses"] == 2


def test_access_is_not_probed_with_a_token_that_has_limited_uses(ada):
    (token,) = ada.locker("--num-uses", "5").values()
    assert whoami(ada, "--vo", VO, VAULT_TOKEN=token)["access"] is None
    assert ada.look_up(token)["num_uses"] == 4  # only a lookup shows that the token is limited


@pytest.mark.parametrize(  # the errors of oidc-agent 4.2.6 for a closed port, an error page, and an empty response
    "error", ["the other party disconnected", "could not parse json", "Received Http Status Code 502"]
)
def test_outage_of_the_provider_names_the_option_for_the_cached_token(ada, agent, error):
    ada.caches_login()
    agent.side_effect = sys.modules["liboidcagent"].OidcAgentError(error)
    message = ada.tries("list").stderr
    assert ("Check-in, which may be down" in message, "restart" in message) == (True, False)
    assert message.endswith(f"cached token of {ada.subject}, which needs no Check-in, add --oidc-agent-account ''\n")
    assert whoami(ada, "--oidc-agent-account", "")["credential"] == "the cached token"


def test_agent_on_a_system_without_unix_sockets(ada, monkeypatch):
    monkeypatch.delattr(socket, "AF_UNIX")
    result = ada.tries("list", OIDC_SOCK="socket", OIDC_ACCESS_TOKEN="")
    assert (result.code, "no Unix sockets" in result.stderr) == (1, True)
