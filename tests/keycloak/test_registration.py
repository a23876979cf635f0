"""Each likely mistake in the registration of the clients is reported with the setting to correct."""

import subprocess
import sys

import pytest

from testkit.local.keycloak.realm import CLI, DEVICE_GRANT, EVERYWHERE, MEMBER, OPERATOR, PIPELINE, WEB, audience
from testkit.paths import ROOT

NO_DEVICE_GRANT = {"attributes": {DEVICE_GRANT: "false"}}
PKCE = {"attributes": {"pkce.code.challenge.method": "S256"}}
ONLY_BASIC = {"attributes": {"client.secret.authentication.allowed.method": "client_secret_basic"}}
# Mistake → (web client settings, text expected in the status, error expected from `fedcloud secret login`, if any).
MISTAKES = {
    "no redirect URI": ({"redirectUris": []}, "/ui/vault/auth/oidc/oidc/callback", ""),
    "no code grant": ({"standardFlowEnabled": False}, "`authorization code`", ""),
    "device grant withdrawn": (NO_DEVICE_GRANT, "`device code`", "does not allow device codes"),
    "wrong secret": ({"secret": "another"}, "vault_config_web_client_secret", "vault_config_web_client_secret"),
    "wrong client ID": ({"clientId": "another"}, "vault_config_web_client_id", "vault_config_web_client_id"),
    "disabled client": ({"enabled": False}, "is disabled", "be enabled"),
    "only basic authentication": (ONLY_BASIC, "client_secret_post", "client_secret_post"),
    "required PKCE": (PKCE, "PKCE optional", "PKCE optional"),
}


def test_correct_realm_raises_no_alarm_and_no_lockout(service):
    realm = service.realm
    realm.admin("DELETE", "events")
    for _ in range(3):  # one failed sign-in would lock a user of this realm
        status = service.probe.status()
        assert (status.todo, status.not_checked) == ([], [])

    assert [event for event in realm.admin("GET", "events") if "error" in event] == []
    for user in (OPERATOR, MEMBER, f"service-account-{PIPELINE}"):
        assert realm.admin("GET", f"attack-detection/brute-force/users/{realm.user_id(user)}")["numFailures"] == 0
    assert service.server.client().read("sys/locked-users")["total"] == 0


@pytest.mark.parametrize("mistake", MISTAKES)
def test_wrong_setting_of_the_web_client_is_named(service, tmp_path, mistake):
    settings, in_status, in_login = MISTAKES[mistake]
    assert service.probe.status().todo == []
    with service.realm.changed(WEB, **settings):
        (finding,) = service.probe.status().todo
        code, output = service.fedcloud(tmp_path, "login", user=MEMBER)

    assert (finding.check.name, in_status in finding.what) == ("LoginMethodFails", True), finding.what
    assert (code, in_login in output) == (int(bool(in_login)), True), output
    assert service.realm.web_secret not in finding.what + output


def test_one_missing_redirect_uri_is_a_warning_that_names_it(service):
    *others, missing = service.realm.redirect_uris
    with service.realm.changed(WEB, redirectUris=others):
        (finding,) = service.probe.status().todo
    assert finding.check.severity == "warning"
    assert [uri for uri in service.realm.redirect_uris if uri in finding.what] == [missing]


def test_missing_scope_is_named(checkin, tmp_path):
    with checkin.realm.without_scope(WEB, "entitlements"):
        (finding,) = checkin.probe.status().todo
        code, output = checkin.fedcloud(tmp_path, "login", "--vo", checkin.vo, user=MEMBER)
    assert "`openid entitlements`" in finding.what
    assert (code, "scopes and mappers" in output) == (1, True), output


def test_missing_device_grant_raises_no_alarm_if_it_was_never_allowed(service):
    service.probe.forget()
    with service.realm.changed(WEB, **NO_DEVICE_GRANT):
        status = service.probe.status()
    assert status.todo == []
    assert any("do not work" in note and "`device code`" in note for note in status.notes)


def test_web_logins_work_with_required_pkce(service):
    with service.realm.changed(WEB, **PKCE):
        assert "web" in service.web_login(MEMBER).read("auth/token/lookup-self")["policies"]


def test_missing_group_mapper_is_named_by_the_login(plain, tmp_path):
    with plain.realm.without_mapper(WEB, "groups"):
        code, output = plain.fedcloud(tmp_path, "login", "--vo", plain.vo, user=MEMBER)
        with pytest.raises(PermissionError, match='"groups" claim not found'):
            plain.web_login(MEMBER)
    assert (code, '"groups" is missing' in output, "mappers" in output) == (1, True, True), output


def test_unexpected_audience_is_named_by_the_login(service, tmp_path):
    with service.realm.with_audience(CLI, audience("elsewhere")):
        token = service.realm.tokens(OPERATOR).access
    assert "vault_config_audiences" in service.fedcloud(tmp_path, "list", token=token)[1]
    assert "vault_config_audiences" in service.server.run(service.declared, jwt=token).refused()


def test_missing_audience_mapper_is_named_by_the_login(plain, tmp_path):
    with plain.realm.without_mapper(CLI, "audience secrets"):
        token = plain.realm.tokens(MEMBER).access
    assert "vault_config_audiences" in plain.fedcloud(tmp_path, "list", token=token)[1]


def test_id_token_with_the_audience_is_accepted_as_the_manual_warns(plain):
    with plain.realm.with_audience(CLI, audience("secrets", EVERYWHERE)):
        assert plain.log_in(plain.realm.tokens(MEMBER).id).read("auth/token/lookup-self")
    assert "Do not add the audience to ID tokens" in (ROOT / "docs/other-providers.md").read_text()


def test_lightweight_access_tokens_are_named_by_the_login(service, tmp_path):
    with service.realm.changed(CLI, attributes={"client.use.lightweight.access.token.enabled": "true"}):
        token = service.realm.tokens(OPERATOR).access
    command = [sys.executable, ROOT / "files/delivery/secrets-for-vm", "db"]
    variables = service.environment(tmp_path) | {"OIDC_ACCESS_TOKEN": token}
    assert "lightweight" in service.server.run(service.declared, jwt=token).refused()
    assert "lightweight" in service.fedcloud(tmp_path, "list", token=token)[1]
    assert "lightweight" in subprocess.run(command, env=variables, capture_output=True, text=True, check=False).stderr
