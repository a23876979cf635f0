"""Manual changes of permissions are shown and corrected."""

import json
from collections.abc import Iterator
from typing import Any

import pytest

from testkit.lab.checkin import WITH_ENTITLEMENTS, Checkin
from testkit.lab.hosts import Lab
from testkit.lab.personas import NODE, Personas

NARROW = 'path "x" { capabilities = ["read"] }'


@pytest.fixture
def jwt(lab: Lab) -> str:
    return Checkin(lab).token("bob")  # any operator


@pytest.fixture
def by_hand(lab: Lab, personas: Personas) -> Iterator[str]:
    """A configurator's token for manual changes. The policy that a test creates is deleted afterwards."""
    token = personas.fresh("configurator")
    yield token
    lab.api(NODE, "DELETE", "sys/policies/acl/by-hand", token=token)


def extra(**variables: object) -> list[str]:
    return ["-e", json.dumps(variables)]


@pytest.mark.long
def test_drift_is_shown_and_corrected(lab: Lab, personas: Personas, jwt: str, by_hand: str) -> None:
    role = lab.api(NODE, "GET", "auth/jwt/role/personal", token=by_hand).body["data"]
    group = "identity/group/name/vo-vo.access.egi.eu"
    assert lab.api(NODE, "PUT", "sys/policies/acl/personal", {"policy": NARROW}, token=by_hand).status == 204
    assert lab.api(NODE, "PUT", "auth/jwt/role/personal", role | {"token_period": 360000}, token=by_hand).status < 300
    assert lab.api(NODE, "PUT", group, {"policies": ["operator"]}, token=by_hand).status < 300
    assert lab.api(NODE, "PUT", "sys/policies/acl/by-hand", {"policy": NARROW}, token=by_hand).status == 204

    shown = lab.run("operate/show_drift.yml", jwt=jwt)
    assert shown.returncode == 2
    for what in ("update policy:personal", "update role:jwt/personal", "update group:vo-vo.access.egi.eu"):
        assert what in shown.text
    assert "policy:by-hand" in shown.text
    assert "token_period: 360000" in shown.text

    assert lab.play("deploy/config.yml", jwt=jwt).recap("changed") == 1
    clean = lab.run("operate/show_drift.yml", jwt=jwt, password=False)
    assert (clean.returncode, "was not compared" in clean.text) == (0, True), clean.text
    assert "policy:by-hand" in clean.text
    assert lab.api(NODE, "GET", "sys/policies/acl/by-hand", token=by_hand).status == 200
    policies = personas.try_login(personas.checkin.token("ada")).body["auth"]["policies"]
    assert policies == ["account-pipeline.vo.access.egi.eu-read", "default", "egi-secrets-browse", "personal"]


@pytest.mark.long
def test_vo_is_added_and_removed_but_keeps_its_secrets(lab: Lab, personas: Personas, jwt: str) -> None:
    new = {"name": "new.egi.eu", "entitlement": "urn:mace:egi.eu:group:new.egi.eu:role=member#aai.egi.eu"}
    stays = {key: value.replace("new.egi.eu", "vo.access.egi.eu") for key, value in new.items()}
    declared = extra(vault_config_vos=[stays, new])  # one VO stays, because removing all VOs is refused
    deletion = extra(vault_config_remove=["vo:new.egi.eu"], new_backup=False)  # this scenario has no backups
    shown = lab.run("operate/show_drift.yml", *declared, jwt=jwt)
    assert "create role:jwt/new.egi.eu" in shown.text
    assert "remove role:jwt/training.egi.eu" in shown.text
    had = personas.checkin.set_entitlements("dan", [new["entitlement"]])
    try:
        lab.play("deploy/config.yml", *declared, jwt=jwt)
        member = personas.login("dan", "new.egi.eu", WITH_ENTITLEMENTS)
        assert lab.api(NODE, "PUT", "secrets/vos/new.egi.eu/key", {"a": "1"}, token=member).status == 204

        back = lab.play("deploy/config.yml", jwt=jwt)
        assert "vo:new.egi.eu is kept" in back.text
        assert personas.try_login(personas.checkin.token("dan", WITH_ENTITLEMENTS), "new.egi.eu").status == 400
        assert lab.api(NODE, "GET", "secrets/vos/new.egi.eu/key", token=member).status == 403

        lab.play("deploy/config.yml", *deletion, jwt=jwt)
        lab.play("deploy/config.yml", *declared, jwt=jwt)
        again = personas.login("dan", "new.egi.eu", WITH_ENTITLEMENTS)
        assert lab.api(NODE, "GET", "secrets/vos/new.egi.eu/key", token=again).status == 404
    finally:
        personas.checkin.set_entitlements("dan", had)
        lab.play("deploy/config.yml", *deletion, jwt=jwt)
    assert lab.play("operate/show_drift.yml", jwt=jwt).returncode == 0


# Well-formed settings that break logins, which only a test login can detect. tests/unit/plugin_utils/reconcile covers
# malformed values.
LOCKING_OUT: list[dict[str, Any]] = [
    {"vault_config_issuer": "https://checkin.lab.test/auth/realms/elsewhere"},
    {"vault_config_operators": [{"name": "nobody", "subject": "nobody@egi.eu"}]},
    {"vault_config_client_ids": ["other-service"]},
    {"vault_config_operator_client_ids": ["other-service"]},
]


@pytest.mark.long
def test_settings_that_would_break_logins_are_not_applied(lab: Lab, jwt: str) -> None:
    for variables in LOCKING_OUT:
        run = lab.run("deploy/config.yml", *extra(**variables), jwt=jwt)
        assert (run.returncode, "so it was not changed" in run.text) == (2, True), f"{variables}\n{run.output[-3000:]}"
    assert lab.play("operate/show_drift.yml", jwt=jwt).returncode == 0


def test_role_operator_cannot_change_the_configuration(lab: Lab, personas: Personas) -> None:
    daily = personas.token("operator")
    assert lab.api(NODE, "PUT", "sys/policies/acl/by-hand", {"policy": NARROW}, token=daily).status == 403
