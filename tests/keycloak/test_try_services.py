"""The playbook try_services passes with a right realm, and names the mistake in a wrong one."""

import pytest

from testkit.local.example_controller import Example
from testkit.local.keycloak.realm import CLI, DEVICE_GRANT, MEMBER, OPERATOR, WEB, audience
from testkit.messages import Mentions


@pytest.fixture
def example(checkin, tmp_path, tmp_path_factory):
    example = Example(tmp_path / "my-secrets", tmp_path_factory.getbasetemp() / "cache")
    example.set(**checkin.variables, vault_config_web_redirect_uris=checkin.realm.redirect_uris)
    return example


def test_a_right_realm_passes(checkin, example):
    realm = checkin.realm
    token = realm.tokens(OPERATOR).access

    report = example.run(token, "-e", f"vo={checkin.vo}", sign_in=lambda url: realm.sign_in(url, MEMBER))

    assert (report.code, report.named("FAILED"), report.named("not tested")) == (0, [], ["Dynamic DNS"]), report.output
    assert (token in report.output, realm.web_secret in report.output) == (False, False)


def test_a_missing_redirect_uri_is_named(checkin, example):
    *others, missing = checkin.realm.redirect_uris
    with checkin.realm.changed(WEB, redirectUris=others):
        report = example.run(checkin.realm.tokens(OPERATOR).access)

    assert (report.code, report.named("FAILED")) == (2, ["Web login"]), report.output
    assert [uri for uri in checkin.realm.redirect_uris if uri in report.steps["Web login"].text] == [missing]


@pytest.mark.parametrize(
    ("settings", "text", "lines"),
    [
        ({"secret": "another"}, "client secret", [Mentions("_web_client_id:"), Mentions("_web_client_secret:")]),
        ({"attributes": {DEVICE_GRANT: "false"}}, "`device code`", []),
    ],
)
def test_a_mistake_that_stops_device_logins_is_named(checkin, example, settings, text, lines):
    with checkin.realm.changed(WEB, **settings):
        report = example.run(checkin.realm.tokens(OPERATOR).access, "-e", f"vo={checkin.vo}")

    assert (report.named("FAILED"), report.steps["VO login"].result) == (["Device login"], "not tested"), report.output
    assert (report.steps["Device login"].text, report.steps["Device login"].lines) == (Mentions(text), lines)


def test_a_missing_scope_is_named(checkin, example):
    with checkin.realm.without_scope(WEB, "entitlements"):
        report = example.run(checkin.realm.tokens(OPERATOR).access)

    assert (report.steps["Web login"].result, report.steps["Operator login"].result) == ("FAILED", "passed"), report.output
    assert report.steps["Web login"].text == Mentions("`openid entitlements`", "vault_config_web_scopes")


def test_the_proposed_line_accepts_an_unexpected_audience(checkin, example):
    with checkin.realm.with_audience(CLI, audience("elsewhere")):
        token = checkin.realm.tokens(OPERATOR).access
    first = example.run(token)
    example.accept(first)

    second = example.run(token)

    assert first.steps["User login"].lines == ['vault_config_audiences: ["elsewhere"]'], first.output
    assert second.code == 0, second.output
