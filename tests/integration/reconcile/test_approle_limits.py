"""Which AppRoles a service account may use, in each spelling that the server accepts. No server is needed."""

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import approles
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import Ident
from testkit.inventories import Inventory
from testkit.local.plugins import run_plugin

LIMITS = {"secret_id_ttl": "10m", "token_max_ttl": "10m"}
READ = {"file": "vo-read.hcl", "variables": {"vo": "vo.access.egi.eu/probe"}}
REFUSAL = "vault_config_service_accounts: ci has the AppRole "


@pytest.fixture(scope="module")
def lab():
    role = Inventory("lab", vault_config_issuer_ca_file="", vault_config_web_client_id="").templar(
        "vault-iisas", "vault_config"
    )
    return role.template(trust_as_template("{{ __vault_config_declared }}"))


@pytest.fixture
def validate(lab, tmp_path):
    def run(settings, policy=READ, *, name="probe", used=("probe",), **more):
        declared = lab | {
            "policies": [*lab["policies"], {"name": "own", **policy}],
            "roles": [*lab["roles"], {"auth": "approle", "name": name, "settings": settings}],
            "service_accounts": [{"name": "ci", "subject": "ci@egi.eu", "approles": list(used)}],
        }
        return run_plugin("check_config", declared=declared | more, policy_dir=str(tmp_path))

    return run


@pytest.mark.parametrize(
    "settings",
    [
        {"token_policies": ["own", "default", "vo-vo.access.egi.eu-write"]},
        {"policies": "own"},
        {"secret_id_ttl": 86400, "token_max_ttl": "1d"},
        {"secret_id_ttl": "600", "token_max_ttl": "23h60m"},
        {"token_period": 0, "bind_secret_id": "true"},
        {"period": "0s"},
        {"bind_secret_id": ""},  # the default is written
    ],
    ids=str,
)
def test_an_approle_within_the_limits_is_accepted(validate, settings):
    assert "policy:account-ci.probe-approle" in validate(LIMITS | settings, used=["probe", "probe"]).succeeded()["objects"]


@pytest.mark.parametrize("field", LIMITS)
@pytest.mark.parametrize(
    "value", [..., None, "", 0, "0", "0s", "0.5s", 0.5, -1, False, 86401, "86401", "24h1s", "2d"], ids=repr
)
def test_a_missing_or_long_lifetime_is_refused(validate, field, value):
    settings = {key: each for key, each in (LIMITS | {field: value}).items() if each is not ...}
    assert field in validate(settings).refused()


@pytest.mark.parametrize(
    "settings",
    [
        *({field: value} for field in ("token_period", "period") for value in ("1h", 60, "60")),
        {"token_period": 0, "period": "1h"},
        # The server accepts such a role only with bound addresses.
        *({"bind_secret_id": value, "token_bound_cidrs": ["192.0.2.0/24"]} for value in (False, "false", "F", 0, "0")),
    ],
    ids=str,
)
def test_access_that_never_ends_is_refused(validate, settings):
    assert next(iter(settings)).removeprefix("token_") in validate(LIMITS | settings).refused()


@pytest.mark.parametrize(
    "name", ["operator", "configurator", "service-backup", "service-monitoring", "orchestrator-orchestrator-1", "personal"]
)
def test_the_policies_of_other_logins_are_refused(validate, name):
    message = validate(LIMITS | {"token_policies": ["own", name]}).refused()
    assert message.startswith(f"{REFUSAL}probe, which has the policy {name},")


@pytest.mark.parametrize("field", ["token_policies", "policies"])
@pytest.mark.parametrize("value", ["operator", "own, operator", ["own,operator"], ["Operator"], [" operator "]], ids=repr)
def test_no_spelling_hides_a_policy(validate, field, value):
    assert "operator" in validate(LIMITS | {field: value}).refused().lower()


@pytest.mark.parametrize(
    "policy",
    [{"file": "./service-monitoring.hcl"}, {"file": "team-read.hcl", "variables": {"folder": "ops/keys"}}],
    ids=lambda policy: policy["file"],
)
def test_another_name_does_not_hide_a_policy(validate, policy):
    assert "is for operators, services, teams" in validate(LIMITS | {"token_policies": ["own"]}, policy).refused()


def test_the_policy_of_an_operators_own_service_is_refused(validate, tmp_path):
    (tmp_path / "service-mail.hcl").write_text('path "operations/*" { capabilities = ["read"] }')
    services = [{"name": "mail", "addresses": ["192.0.2.1"]}]
    assert "is for operators" in validate(LIMITS | {"token_policies": ["service-mail"]}, services=services).refused()


def test_the_approle_that_enforces_the_storage_quotas_is_refused(validate):
    result = validate(LIMITS | {"token_policies": ["own"]}, name="backup", used=["backup"], services=[])
    assert "has the policy egi-secrets-budgets" in result.refused()


@pytest.mark.parametrize(
    ("path", "capability", "refused"),
    [
        *((path, "update", True) for path in ("auth/approle/role/probe/secret-id", "/auth/token/create-orphan", "sys/*")),
        *((path, "create", True) for path in ("*", "a*", "+/approle/*", "identity/group")),
        ("auth/token/renew-self", "update", False),
        ("sys/mounts", "read", False),
        ("authors/*", "update", False),
    ],
)
def test_a_policy_that_could_extend_the_access_is_refused(validate, tmp_path, path, capability, refused):
    (tmp_path / "own.hcl").write_text(f'path "{path}" {{ capabilities = ["{capability}"] }}')
    result = validate(LIMITS | {"token_policies": ["own"]}, {"file": "own.hcl"})
    assert (result.failed, "could extend its own access" in result.message) == (refused, refused)


@pytest.mark.parametrize("name", ["missing", "Probe", "*", "+", "backup", "orchestrator", "personal"])
def test_only_approles_of_the_inventorys_roles_are_accepted(validate, name):
    assert validate(LIMITS, used=[name]).refused().startswith(f"{REFUSAL}{name!r}, which is not in vault_config_roles")


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"secret_id_ttl": "1m", "token_max_ttl": "1m"}, "within 22 min."),
        ({"token_max_ttl": "48h"}, "within 48 h 12 min."),
        *((each, "do not limit") for each in ({"token_max_ttl": 0}, {"token_period": "1h"}, {"bind_secret_id": False})),
    ],
    ids=str,
)
def test_the_end_of_the_access_accounts_for_settings_that_the_same_plan_changes(change, expected):
    role = Ident("role", "approle/probe")
    granted = {Ident("policy", "account-ci.probe-approle"): {"policy": "…"}, Ident("group", "account-ci"): {"alias": "ci"}}
    (note,) = approles.notes_for_plan(granted | {role: LIMITS}, {role: LIMITS | change})
    assert expected in note
