"""The first configuration: operators can log in, and the first root token is revoked. The other tests need it.

In a lab that is configured already (`make lab`), some tests are skipped.
"""

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import NODES, Lab, leaks
from testkit.lab.personas import Personas

WRONG = "vault_config_issuer=https://checkin.lab.test/auth/realms/elsewhere"


def root_is_valid(lab: Lab) -> bool:
    return lab.bundle()["root_token"]["revoked_at"] is None


@pytest.fixture(scope="module")
def fresh(lab: Lab) -> None:
    if not root_is_valid(lab):
        pytest.skip("the root token of this lab has been revoked")


# Marks tests that need a valid first root token.
before = pytest.mark.usefixtures("fresh")


@pytest.mark.long
@before
def test_nothing_is_configured_without_a_login(lab: Lab) -> None:
    run = lab.run("deploy/config.yml")
    assert run.returncode != 0
    assert "No login found" in run.text
    assert root_is_valid(lab)


@pytest.mark.long
@before
def test_root_token_stays_valid_after_wrong_login_settings(lab: Lab, jwt: str) -> None:
    run = lab.run("deploy/config.yml", "-e", WRONG, jwt=jwt)
    assert run.returncode != 0
    assert root_is_valid(lab)


@before
@pytest.mark.long
def test_root_token_stays_valid_if_the_access_token_is_not_an_operators(lab: Lab) -> None:
    run = lab.run("deploy/config.yml", jwt=Checkin(lab).token("ada"))
    assert run.returncode != 0
    assert "The operators' login would not work" in run.text
    assert root_is_valid(lab)


@before
def test_first_configuration_shows_no_secret(lab: Lab, jwt: str) -> None:
    secrets = [lab.root_token(), *lab.clear_shares(), jwt, (lab.state / "checkin/web-client-secret").read_text().strip()]
    run = lab.play("deploy/config.yml", "-vvv", "--diff", jwt=jwt)
    assert leaks(run.output, secrets) == []
    for node in lab.nodes:
        journal = lab.ssh(node, "journalctl --no-pager")
        assert leaks(journal, secrets) == []
        found = lab.ssh(
            node, "grep -rlaFf - /etc /run /root /tmp /var/log /var/tmp", stdin="\n".join(secrets) + "\n", check=False
        )
        assert found == ""


def test_root_token_is_revoked(lab: Lab) -> None:
    assert not root_is_valid(lab)
    response = lab.api(lab.active(), "GET", "auth/token/lookup-self", token=lab.root_token())
    assert response.status == 403


def test_no_other_root_token_exists(lab: Lab, personas: Personas) -> None:
    # No role may list tokens, so create one that may. A configurator can do that, but it appears in the audit log.
    active, token = lab.active(), personas.fresh("configurator")
    policy = 'path "auth/token/*" { capabilities = ["list", "update", "sudo"] }'
    role = lab.api(active, "GET", "auth/jwt/role/operator", token=token).body["data"]
    body = {key: role[key] for key in ("role_type", "user_claim", "bound_claims_type", "bound_claims")}
    lab.api(active, "PUT", "sys/policies/acl/auditor", {"policy": policy}, token=token)
    lab.api(active, "PUT", "auth/jwt/role/auditor", body | {"token_policies": ["auditor"]}, token=token)
    try:
        auditor = personas.login("alice", "auditor")
        accessors = lab.api(active, "LIST", "auth/token/accessors", token=auditor).body["data"]["keys"]
        lookups = [
            lab.api(active, "POST", "auth/token/lookup-accessor", {"accessor": each}, token=auditor) for each in accessors
        ]
        assert accessors
        assert [each for each in lookups if "root" in each.body.get("data", {}).get("policies", [])] == []
    finally:
        lab.api(active, "DELETE", "auth/jwt/role/auditor", token=token)
        lab.api(active, "DELETE", "sys/policies/acl/auditor", token=token)


@pytest.mark.long
def test_second_run_changes_nothing(lab: Lab, jwt: str) -> None:
    assert lab.play("deploy/config.yml", jwt=jwt).recap("changed") == 0


@pytest.mark.long
def test_check_mode_reports_a_change_without_applying_it(lab: Lab, jwt: str) -> None:
    run = lab.play(*NODES, "--check", "-e", '{"vault_config_login_ttl": "2h"}', jwt=jwt)
    assert run.recap("changed") == 1
    assert lab.play("operate/show_drift.yml", jwt=jwt).returncode == 0
