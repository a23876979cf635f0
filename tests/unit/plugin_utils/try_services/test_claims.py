"""A refused access token is explained by its claims, with a line for the inventory."""

import base64
import json
from dataclasses import replace

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import claims, web_client

NOW, ALICE, UUID = 1000, {"name": "alice", "subject": "alice@egi.eu"}, "5e7c1a90-3b2d-4f68-9a41-c07d2e8b6f13"
RIGHT = {"iss": "https://checkin.test", "sub": "alice@egi.eu", "azp": "agent", "exp": NOW + 1, "typ": "Bearer"}
SETTINGS = claims.Settings(
    issuer="https://checkin.test",
    client_ids=["agent", "portal"],
    operator_client_ids=["agent"],
    audiences=[],
    subjects=["*@egi.eu"],
    signing_algorithms=["RS256"],
    client_claim="azp",
    user_claim="sub",
    claim="entitlements",
    web_client_id="web",
    operators=[ALICE],
    vos=[],
)


def mismatches(changed, *, as_operator=False, settings=SETTINGS):
    parts = ({"alg": changed.get("alg", "RS256")}, RIGHT | changed, "signature")
    jwt = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in parts)
    return claims.mismatches(claims.parse(jwt), settings, NOW, as_operator=as_operator)


@pytest.mark.parametrize("as_operator", [False, True])
def test_a_right_token_has_no_mismatch(as_operator):
    assert mismatches({}, as_operator=as_operator) == []


@pytest.mark.parametrize(
    ("changed", "as_operator", "variable", "value"),
    [
        ({"iss": "https://demo.test", "azp": "other"}, False, "issuer", "https://demo.test"),
        ({"alg": "ES256"}, False, "signing_algorithms", ["RS256", "ES256"]),
        ({"aud": "secrets"}, False, "audiences", ["secrets"]),
        ({"aud": ["secrets", "account"]}, True, "audiences", ["secrets"]),
        ({"azp": "other"}, False, "client_ids", ["agent", "portal", "other"]),
        ({"azp": "portal"}, True, "operator_client_ids", ["agent", "portal"]),
        ({"azp": None, "client_id": "agent"}, False, "client_claim", "client_id"),
        ({"sub": "bob@other.org"}, False, "subjects", ["*@egi.eu", "*@other.org"]),
        ({"sub": UUID}, False, "subjects", ["*@egi.eu", "*-*-*-*-*"]),
        ({"sub": "bob@egi.eu"}, True, "operators", [ALICE, {"name": "operator2", "subject": "bob@egi.eu"}]),
    ],
)
def test_the_proposed_line_keeps_the_present_values_and_accepts_the_token(changed, as_operator, variable, value):
    (found,) = mismatches(changed, as_operator=as_operator)

    assert yaml.safe_load(found.line) == {f"vault_config_{variable}": value}
    assert f"vault_config_{variable}" in found.text


@pytest.mark.parametrize(
    ("changed", "words"),
    [
        ({"exp": NOW - 60, "azp": "other"}, "expired 60 s ago"),
        ({"typ": "ID", "aud": "agent"}, "Use an access token"),
        ({"alg": "HS512"}, "Use an access token"),
        ({"alg": "none"}, "Use an access token"),
        ({"sub": None}, "lightweight"),
        ({"sub": "bob"}, "docs/other-providers.md"),
    ],
)
def test_nothing_is_proposed_if_no_setting_should_accept_the_token(changed, words):
    (found,) = mismatches(changed)

    assert (words in found.text, found.line) == (True, "")


def test_a_required_audience_is_named():
    (found,) = mismatches({}, settings=replace(SETTINGS, audiences=["secrets"]))

    assert ("requires secrets" in found.text, found.line) == (True, "vault_config_audiences: []")


def test_all_mismatches_are_reported_at_once():
    assert len(mismatches({"aud": "secrets", "azp": "other", "sub": "bob@egi.eu"}, as_operator=True)) == 3


@pytest.mark.parametrize("token", ["opaque-token", "a.b.c", "W10.W10.x", "ä.ö.ü"])
def test_a_token_that_is_not_a_jwt_is_not_quoted(token):
    (found,) = claims.mismatches(claims.parse(token), SETTINGS, NOW, as_operator=False)

    assert ("not a JWT" in found.text, token in found.text) == (True, False)


def test_a_token_response_that_the_server_quotes_is_not_printed():
    reason = 'error decoding issuer response while polling for token: wrong type; response: {"access_token": "hidden"}'

    step = web_client.refused_member(RefusedError("", 500, [reason], reason), {"entitlement": "member"}, SETTINGS)

    assert ("wrong type" in step.text, "hidden" in step.text) == (True, False)
