"""The test identity provider behaves like EGI Check-in."""

import base64
import re
import time
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
import requests
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from testkit.lab.checkin import ISSUER, OTHER_CLIENT, WITH_ENTITLEMENTS, Checkin
from testkit.lab.hosts import Lab
from testkit.lab.sign_in import REDIRECT, Browser, SignInError, Tokens, claims_of, header_of, session

# Short runs can omit these tests, because the other files already log in through this provider.
pytestmark = pytest.mark.long

WEB_REDIRECT = "https://vault-infn.lab.test:8200/ui/vault/auth/oidc/oidc/callback"
ENDPOINTS = f"{ISSUER}/protocol/openid-connect"


@pytest.fixture(scope="module")
def checkin(lab: Lab) -> Checkin:
    return Checkin(lab)


@pytest.fixture(scope="module")
def ada(checkin: Checkin) -> Tokens:
    return checkin.tokens("ada")


@pytest.fixture(scope="module")
def client(lab: Lab) -> requests.Session:
    """A direct connection to Check-in."""
    return session(lab.addresses["checkin"], lab.state / "ca/ca.crt")


def published_keys(client: requests.Session) -> dict[str, dict[str, Any]]:
    return {key["kid"]: key for key in client.get(f"{ENDPOINTS}/certs", timeout=5).json()["keys"]}


def number(text: str) -> int:
    return int.from_bytes(base64.urlsafe_b64decode(text + "=="), "big")


def is_signed_by_a_published_key(client: requests.Session, token: str) -> bool:
    key = published_keys(client).get(header_of(token)["kid"])
    if key is None:
        return False
    signed, _, signature = token.rpartition(".")
    public = rsa.RSAPublicNumbers(number(key["e"]), number(key["n"])).public_key()
    try:
        public.verify(base64.urlsafe_b64decode(signature + "=="), signed.encode(), padding.PKCS1v15(), hashes.SHA256())
    except InvalidSignature:
        return False
    return True


def authorization_url(**more: str) -> str:
    parameters = {
        "client_id": "vault-web",
        "response_type": "code",
        "scope": "openid entitlements",
        "redirect_uri": WEB_REDIRECT,
    }
    return f"{ENDPOINTS}/auth?{urlencode(parameters | more)}"


# --- tokens ------------------------------------------------------------------------------------------------------------


def test_an_access_token_has_the_same_claims_as_at_egi(checkin: Checkin, ada: Tokens) -> None:
    claims = claims_of(ada.access)
    assert header_of(ada.access).keys() == {"alg", "typ", "kid"}
    assert (header_of(ada.access)["alg"], header_of(ada.access)["typ"], claims["typ"]) == ("RS256", "JWT", "Bearer")
    assert "aud" not in claims
    assert re.fullmatch(r"[0-9a-f]{64}@egi\.eu", claims["sub"])
    assert (claims["iss"], claims["azp"]) == (ISSUER, "fedcloud-cli")
    assert claims["sub"] == claims["voperson_id"] == checkin.people["ada"]
    assert not {"entitlements", "eduperson_entitlement"} & (claims.keys() | claims_of(ada.id).keys())
    assert claims["exp"] - claims["iat"] == ada.expires_in == 3600
    assert abs(claims["iat"] - time.time()) < 60
    assert claims["jti"] != claims_of(checkin.token("ada"))["jti"]


def test_tokens_are_signed_with_a_published_key(client: requests.Session, ada: Tokens) -> None:
    assert is_signed_by_a_published_key(client, ada.access)
    assert is_signed_by_a_published_key(client, ada.id)


def test_an_id_token_is_for_its_client_and_carries_the_same_claims(ada: Tokens) -> None:
    access, identity = claims_of(ada.access), claims_of(ada.id)
    assert identity["aud"] == "fedcloud-cli"
    assert {name: identity[name] for name in ("iss", "sub", "voperson_id")} == {
        name: access[name] for name in ("iss", "sub", "voperson_id")
    }


def test_an_empty_claim_differs_from_a_missing_one(checkin: Checkin) -> None:
    assert claims_of(checkin.token("dan", WITH_ENTITLEMENTS))["entitlements"] == []
    assert "entitlements" not in claims_of(checkin.token("eve", WITH_ENTITLEMENTS))


def test_a_token_has_only_the_claims_of_the_requested_scopes(checkin: Checkin) -> None:
    claims = claims_of(checkin.tokens("ada", WITH_ENTITLEMENTS, scope="openid entitlements").access)
    assert "entitlements" in claims
    assert not {"eduperson_entitlement", "voperson_id", "email"} & claims.keys()


def test_the_azp_claim_names_the_requesting_client(checkin: Checkin) -> None:
    assert claims_of(checkin.token("ada", OTHER_CLIENT))["azp"] == OTHER_CLIENT


# --- flows -------------------------------------------------------------------------------------------------------------


def test_a_wrong_password_is_refused(lab: Lab) -> None:
    browser = Browser(ISSUER, lab.addresses["checkin"], lab.state / "ca/ca.crt")
    with pytest.raises(SignInError, match="password is wrong"):
        browser.sign_in(authorization_url(), "ada", "not ada's password")


def test_a_public_client_needs_pkce(lab: Lab, checkin: Checkin) -> None:
    parameters = {"client_id": "fedcloud-cli", "response_type": "code", "scope": "openid", "redirect_uri": REDIRECT}
    redirect = checkin.authorize(f"{ENDPOINTS}/auth?{urlencode(parameters)}", "ada")
    assert parse_qs(urlsplit(redirect).query)["error"] == ["invalid_request"]


def test_the_web_client_exchanges_its_code_with_its_secret_once(
    lab: Lab, checkin: Checkin, client: requests.Session
) -> None:
    back = parse_qs(urlsplit(checkin.authorize(authorization_url(state="s1", nonce="n1"), "ada")).query)
    assert back["state"] == ["s1"]
    exchange = {"grant_type": "authorization_code", "code": back["code"][0], "redirect_uri": WEB_REDIRECT}
    secret = (lab.state / "checkin/web-client-secret").read_text()

    def ask(password: str) -> requests.Response:
        return client.post(f"{ENDPOINTS}/token", exchange, auth=("vault-web", password), timeout=5)

    assert ask("x" * len(secret)).status_code == 401
    response = ask(secret)
    assert claims_of(response.json()["id_token"])["nonce"] == "n1"
    assert "entitlements" not in claims_of(response.json()["id_token"])
    assert "entitlements" in checkin.client().userinfo(response.json()["access_token"])
    assert ask(secret).json()["error"] == "invalid_grant"


def test_an_unregistered_redirect_uri_gets_an_error_page(client: requests.Session) -> None:
    url = authorization_url().replace("vault-infn.lab.test", "evil.example.org")
    response = client.get(url, timeout=5, allow_redirects=False)
    assert response.status_code == 400
    assert "redirect_uri" in response.text


def test_a_refresh_token_gives_a_new_access_token(checkin: Checkin, ada: Tokens) -> None:
    again = checkin.refresh(ada)
    assert claims_of(again.access)["jti"] != claims_of(ada.access)["jti"]
    assert claims_of(again.access)["sub"] == claims_of(ada.access)["sub"]


def test_a_public_client_may_use_basic_auth_with_an_empty_secret_like_oidc_agent(
    client: requests.Session, ada: Tokens
) -> None:
    parameters = {"grant_type": "refresh_token", "refresh_token": ada.refresh}
    responses = {
        name: client.post(f"{ENDPOINTS}/token", parameters, auth=(name, ""), timeout=5)
        for name in ("fedcloud-cli", "vault-web")
    }
    assert claims_of(responses["fedcloud-cli"].json()["access_token"])["azp"] == "fedcloud-cli"
    assert responses["vault-web"].json()["error"] in ("invalid_client", "invalid_request")


def test_the_device_flow_returns_tokens_after_the_user_consents(checkin: Checkin) -> None:
    tokens = checkin.device("ben")
    assert claims_of(tokens.access)["sub"] == checkin.people["ben"]
    assert claims_of(checkin.refresh(tokens).access)["azp"] == "fedcloud-cli"


def test_userinfo_returns_claims_only_for_a_valid_access_token(checkin: Checkin, ada: Tokens) -> None:
    userinfo = checkin.client().userinfo(ada.access)
    assert userinfo["entitlements"] == userinfo["eduperson_entitlement"]
    assert "urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu" in userinfo["entitlements"]
    for wrong in (ada.id, ada.access[:-8] + "AAAAAAAA", checkin.sign(claims_of(ada.access), {"alg": "none"})):
        with pytest.raises(SignInError, match="HTTP 401"):
            checkin.client().userinfo(wrong)


# --- settings ----------------------------------------------------------------------------------------------------------


def test_a_signed_token_has_exactly_the_given_claims(checkin: Checkin, client: requests.Session, ada: Tokens) -> None:
    wanted = {**claims_of(ada.access), "exp": 1, "iss": "https://elsewhere.example.org"}
    token = checkin.sign(wanted)
    assert claims_of(token) == wanted
    assert is_signed_by_a_published_key(client, token)


def test_a_forged_token_has_a_published_key_id_but_an_invalid_signature(
    checkin: Checkin, client: requests.Session, ada: Tokens
) -> None:
    forged = checkin.sign(claims_of(ada.access), unknown_key=True)
    assert header_of(forged)["kid"] in published_keys(client)
    assert not is_signed_by_a_published_key(client, forged)


def test_a_membership_that_is_withdrawn_is_not_in_the_next_token(checkin: Checkin, ada: Tokens) -> None:
    previous = checkin.set_entitlements("ada", [])
    try:
        assert checkin.client().userinfo(ada.access)["entitlements"] == []
        assert claims_of(checkin.token("ada", WITH_ENTITLEMENTS))["entitlements"] == []
        checkin.set_entitlements("ada", None)
        assert "entitlements" not in claims_of(checkin.token("ada", WITH_ENTITLEMENTS))
    finally:
        checkin.set_entitlements("ada", previous)
    assert claims_of(checkin.token("ada", WITH_ENTITLEMENTS))["entitlements"] == previous


def test_after_a_key_rotation_old_keys_stay_published_until_dropped(
    checkin: Checkin, client: requests.Session, ada: Tokens
) -> None:
    old = header_of(ada.access)["kid"]
    checkin.rotate()
    new = header_of(checkin.token("ada"))["kid"]
    assert new != old
    assert is_signed_by_a_published_key(client, ada.access)
    checkin.rotate(drop_old=True)
    assert not {old, new} & published_keys(client).keys()


def test_keys_and_logins_survive_a_restart(checkin: Checkin, client: requests.Session, ada: Tokens) -> None:
    before = published_keys(client)
    checkin.stop()
    try:
        with pytest.raises(SignInError, match="did not answer"):
            checkin.token("ada")
    finally:
        checkin.start()
    assert published_keys(client) == before
    assert claims_of(checkin.refresh(ada).access)["sub"] == checkin.people["ada"]
