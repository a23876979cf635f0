"""The checks of the role vault_config, as tasks run them."""

import pytest

from testkit.local.plugins import run_plugin

LISTS = ("plan", "foreign", "kept", "notes", "not_compared", "problems", "grants", "open_blocks")
CHANGE = {"changed": True, "plan": [{"action": "update", "id": "policy:personal"}]}


def ready(issuer="https://provider.test", available=True, **login):
    variables = {"vault_config_issuer": issuer, "__vault_config_available": available}
    return run_plugin("validate", what=["configuration.ready"], task_vars=variables, **login)


def drift(found, checkout=None, **variables):
    outcome = {"changed": False, **{key: [] for key in LISTS}, **found}
    variables |= {"vault_config_outcome": outcome, "vault_config_applied_inventory": checkout or {}}
    return run_plugin("validate", what=["configuration.drift"], task_vars=variables)


def test_a_deployment_needs_a_login(monkeypatch):
    monkeypatch.delenv("OIDC_AGENT_ACCOUNT", raising=False)

    assert "No login found" in ready().refused()
    assert ready(jwt="an access token")["ready"]


@pytest.mark.parametrize(
    ("state", "reason"), [({"issuer": ""}, "vault_config_issuer is empty"), ({"available": False}, "has no active node")]
)
def test_a_service_that_cannot_be_configured_is_skipped_without_a_login(state, reason):
    result = ready(**state).succeeded()

    assert (result["ready"], reason in result.output) == (False, True)


def test_a_plan_needs_an_identity_provider():
    result = run_plugin("validate", what=["configuration.issuer"], task_vars={"vault_config_issuer": ""})

    assert "vault_config_issuer is empty" in result.refused()


def test_a_web_client_needs_its_secret():
    variables = {"__vault_config_web": True, "__vault_config_has_web_secret": False, "vault_config_web_client_id": "ui"}

    message = run_plugin("validate", what=["declarations.web_client"], task_vars=variables).refused()

    assert "vault_config_web_client_secret is empty, but vault_config_web_client_id is 'ui'" in message


def test_a_difference_fails_with_its_remedy():
    assert drift(CHANGE).refused() == "update policy:personal\nTo correct these, run egi.secrets.site."
    assert drift(CHANGE, {"outdated": True, "message": "Run git pull."}).refused().endswith("\nRun git pull.")
    assert "update the ledger" in drift({"changed": True}).refused()


@pytest.mark.parametrize("key", ["problems", "grants", "open_blocks"])
def test_what_site_does_not_correct_also_fails(key):
    assert drift({key: ["Remove it."]}).refused() == "Remove it."


def test_a_bypass_of_an_approval_fails():
    assert drift({}, team_secrets_compared={"bypasses": ["Remove that rule."]}).refused() == "Remove that rule."


def test_foreign_objects_and_unread_secrets_are_only_reported():
    output = drift({"foreign": ["policy:old"], "not_compared": ["A secret was not compared."]}).succeeded().output

    assert "Not created by this project, and not changed: policy:old" in output
    assert "The service is as in the inventory, as far as it was compared." in output
