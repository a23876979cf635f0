"""Each kind of login, with clients that are registered correctly."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.lab import web
from testkit.lab.sign_in import claims_of, header_of
from testkit.local.keycloak.realm import MEMBER, OPERATOR, OTHER, OUTSIDER
from testkit.local.servers import LOOPBACK

VALUE = {"password": "correct-horse"}
PUT = ("put", "db", "password=correct-horse")


@pytest.fixture
def vo_secret(service):
    path = f"secrets/vos/{service.vo}/shared-secret"
    service.server.client().write(path, VALUE)
    return path


def test_access_token_opens_only_the_users_folder(service, vo_secret, tmp_path):
    token = service.realm.tokens(MEMBER).access
    path = f"secrets/users/{claims_of(token)['sub']}/db"

    code, output = service.fedcloud(tmp_path, *PUT, token=token)

    assert (code, service.log_in(token).read(path)) == (0, VALUE), output
    for user, forbidden in ((OUTSIDER, path), (MEMBER, vo_secret)):
        with pytest.raises(RefusedError, match="403"):
            service.log_in(service.realm.tokens(user).access).read(forbidden)


def test_access_token_opens_a_vo_only_if_it_has_the_claim(checkin, plain):
    assert plain.log_in(plain.realm.tokens(MEMBER).access, plain.vo).read(f"secrets/vos/{plain.vo}/absent") is None
    with pytest.raises(RefusedError, match='"entitlements" is missing'):
        checkin.log_in(checkin.realm.tokens(MEMBER).access, checkin.vo)


def test_only_an_operator_gets_the_operators_roles(service):
    operator, user = (service.realm.tokens(name).access for name in (OPERATOR, MEMBER))
    assert service.log_in(operator, "operator").read("sys/storage/raft/configuration")
    assert service.server.run(service.declared, jwt=operator).succeeded()["plan"] == []
    assert "vault_config_operators" in service.server.run(service.declared, jwt=user).refused()


def test_service_account_has_a_folder_and_reads_its_vo(service, vo_secret):
    token = service.realm.pipeline_token()
    account, path = service.log_in(token), f"secrets/users/{claims_of(token)['sub']}/db"
    account.write(path, VALUE)
    assert account.read(path) == account.read(vo_secret) == VALUE
    with pytest.raises(RefusedError, match="403"):
        account.write(vo_secret, VALUE)


def test_device_login_gives_access_to_the_personal_folder(service, tmp_path):
    code, output = service.fedcloud(tmp_path, "login", user=OUTSIDER)
    assert code == 0, output
    service.fedcloud(tmp_path, *PUT)
    assert service.server.client().read(f"secrets/users/{service.realm.subject(OUTSIDER)}/db") == VALUE


def test_device_login_for_a_vo_gives_access_to_its_folder(service, tmp_path):
    code, output = service.fedcloud(tmp_path, "login", "--vo", service.vo, user=MEMBER)
    assert code == 0, output
    service.fedcloud(tmp_path, *PUT, "--vo", service.vo)
    assert service.server.client().read(f"secrets/vos/{service.vo}/db") == VALUE


@pytest.mark.parametrize(("user", "role", "text"), [(MEMBER, "", "shared-secret"), (OUTSIDER, "personal", "Not Authorized")])
@pytest.mark.usefixtures("vo_secret")
def test_web_ui_shows_a_vo_only_to_its_members(service, tmp_path, user, role, text):
    ca_files = [service.server.cluster.ca_file, service.realm.keycloak.ca_file]
    with web.started(ca_files, {"localhost": LOOPBACK, "*": "~NOTFOUND"}, service.url, tmp_path) as browser:
        browser.sign_in(user, service.realm.password, role)
        browser.wait_for_text("Secrets Engines")
        browser.open(f"/ui/vault/secrets/secrets/list/vos/{service.vo}/")
        assert browser.wait_for_text("shared-secret", "Not Authorized") == text


def test_removed_entitlement_prevents_device_logins_for_the_vo(service, tmp_path):
    with service.realm.without_membership(MEMBER):
        code, output = service.fedcloud(tmp_path, "login", "--vo", service.vo, user=MEMBER)
    assert (code, "sent no entitlements" in output) == (1, True), output


def test_removed_entitlement_ends_web_access_at_the_next_successful_login(service, vo_secret):
    earlier = service.web_login(MEMBER)
    with service.realm.without_membership(MEMBER):
        with pytest.raises(PermissionError, match="claim not found"):  # Keycloak omits a claim without values
            service.web_login(MEMBER)
        assert earlier.read(vo_secret) == VALUE
        later = service.web_login(MEMBER, "personal")
    for login in (later, earlier):
        with pytest.raises(RefusedError, match="403"):
            login.read(vo_secret)


def test_new_signing_key_works_at_once_and_deleted_key_is_refused_after_a_probe(service, tmp_path):
    realm, old = service.realm, service.realm.tokens(MEMBER).access
    service.web_login(MEMBER)  # so that the server has cached the old key
    service.log_in(old)
    (old_key,) = (key for key in realm.admin("GET", "keys")["keys"] if key["kid"] == header_of(old)["kid"])
    kind = {"providerId": "rsa-generated", "providerType": "org.keycloak.keys.KeyProvider"}
    realm.admin("POST", "components", {"name": "new key", **kind, "config": {"priority": ["200"]}})

    new = realm.tokens(MEMBER).access
    assert header_of(new)["kid"] != old_key["kid"]
    for login in (service.log_in(new), service.log_in(old), service.web_login(MEMBER)):
        assert login.read("auth/token/lookup-self")
    assert service.fedcloud(tmp_path, "login", user=MEMBER)[0] == 0

    realm.admin("DELETE", f"components/{old_key['providerId']}")
    assert service.probe.status().todo == []
    with pytest.raises(RefusedError, match="signature"):
        service.log_in(old)


@pytest.mark.parametrize(("kind", "advice"), [("id", "not an ID token"), ("refresh", "probably a refresh token")])
def test_other_kinds_of_token_are_refused(service, tmp_path, kind, advice):
    token = getattr(service.realm.tokens(OPERATOR), kind)
    code, output = service.fedcloud(tmp_path, "list", token=token)
    assert (code, advice in output, token in output) == (1, True, False), output
    with pytest.raises(RefusedError, match="400"):
        service.log_in(token, "operator")


@pytest.mark.parametrize("role", ["personal", "operator"])
def test_token_of_another_client_is_refused(service, role):
    with pytest.raises(RefusedError, match='claim "azp"'):
        service.log_in(service.realm.tokens(OPERATOR, OTHER).access, role)
