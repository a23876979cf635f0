"""Settings of the role vault_config, and reports of a plan."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import settings
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.objects import DeclaredObject, Ident
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import Plan, Step
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.report import diff_of, kept_objects, steps_of
from plugins.filter.web_redirect_uris import web_redirect_uris

SERVICES = [{"name": "backup", "addresses": ["192.0.2.1", "192.0.2.128/25", "2001:db8::1"]}]


def test_each_service_account_gets_its_own_policy() -> None:
    assert [policy["file"] for policy in settings.service_policies(SERVICES)] == ["service-backup.hcl"]


def test_service_logs_in_from_its_addresses_only() -> None:
    [role] = settings.service_roles(SERVICES)
    blocks = ["192.0.2.1/32", "192.0.2.128/25", "2001:db8::1/128", "127.82.0.1/32"]
    assert (role["auth"], role["name"]) == ("approle", "backup")
    assert role["settings"]["token_policies"] == ["service-backup"]
    assert role["settings"]["token_no_default_policy"] is True
    assert role["settings"]["token_bound_cidrs"] == role["settings"]["secret_id_bound_cidrs"] == blocks


def test_a_remote_service_cannot_log_in_from_a_loopback_address() -> None:
    [role] = settings.service_roles([{"name": "monitoring", "addresses": ["192.0.2.1"]}])
    assert role["settings"]["token_bound_cidrs"] == role["settings"]["secret_id_bound_cidrs"] == ["192.0.2.1/32"]


def test_invalid_addresses_are_refused() -> None:
    with pytest.raises(DeclarationError, match="Write IP addresses"):
        settings.service_roles([{"name": "backup", "addresses": ["nowhere"]}])
    with pytest.raises(DeclarationError, match="has no addresses, so it could log in from anywhere"):
        settings.service_roles([{"name": "backup", "addresses": []}])


@pytest.mark.parametrize(
    "path", ["secrets/*", "secrets/vos/*", "secrets/vos/+/app", "secrets/users/ada@egi.eu/app", "secrets/vos/vo.one"]
)
def test_orchestrators_get_secrets_of_named_vos_only(path: str) -> None:
    with pytest.raises(DeclarationError, match="Write secrets/vos/<vo>/<path>"):
        settings.service_policies([{"name": "im", "secrets": [path]}])


def test_a_token_lifetime_outside_its_bounds_is_refused() -> None:
    sound = [["vault_config_configurator_ttl", "20m", "5m", "1h"]]
    assert settings.lifetime_problems(sound) == []
    for lifetime, fragment in (("0", "from 5m to 1h"), ("8760h", "from 5m to 1h"), ("soon", "Set it to a duration")):
        assert fragment in " ".join(settings.lifetime_problems([["vault_config_configurator_ttl", lifetime, "5m", "1h"]]))


def test_redirect_uris_cover_every_name_and_port() -> None:
    members = [
        {"vault_node_fqdn": "one.test", "vault_generic_names": ["Vault.test"], "vault_api_port": 8200},
        {
            "vault_node_fqdn": "two.test",
            "vault_generic_names": ["Vault.test"],
            "vault_node_extra_names": ["Old.test"],
            "vault_api_port": 443,
            "vault_server_extra_ports": [8200, 8443],
        },
    ]
    addresses = [uri.removesuffix("/ui/vault/auth/oidc/oidc/callback") for uri in web_redirect_uris(members)]
    assert sorted(addresses) == [
        "http://localhost:8250/oidc/callback",
        "https://old.test",
        "https://old.test:8200",
        "https://old.test:8443",
        "https://one.test:8200",
        "https://two.test",
        "https://two.test:8200",
        "https://two.test:8443",
        "https://vault.test",
        "https://vault.test:8200",
        "https://vault.test:8443",
    ]


OPERATORS = [{"name": "alice", "subject": "a@egi.eu"}]
ISSUER = "https://aai.egi.eu/auth/realms/egi"


def test_valid_login_has_no_problems() -> None:
    assert settings.login_problems(OPERATORS, ISSUER, ["cli"], "*@egi.eu") == []
    assert settings.login_problems(OPERATORS, ISSUER, ["cli"], ["*@egi.eu", "*@eduteams.org"]) == []


@pytest.mark.parametrize(
    ("operators", "issuer", "clients", "subjects", "expected"),
    [
        ([], ISSUER, ["cli"], "*@egi.eu", "vault_config_operators is empty"),
        ([{"subject": "*"}], ISSUER, ["cli"], "*@egi.eu", "could match everybody"),
        ([{"subject": ""}], ISSUER, ["cli"], "*@egi.eu", "could match everybody"),
        (OPERATORS, ISSUER, [], "*@egi.eu", "vault_config_client_ids is empty"),
        (OPERATORS, ISSUER, ["*"], "*@egi.eu", "could match everybody"),
        (OPERATORS, ISSUER, ["cli"], "*", "Set it to a star"),
        (OPERATORS, ISSUER, ["cli"], "*@*", "Set it to a star"),
        (OPERATORS, ISSUER, ["cli"], "@egi.eu", "Set it to a star"),
        (OPERATORS, ISSUER, ["cli"], ["*@egi.eu", "*"], "Set it to a star"),
        (OPERATORS, ISSUER, ["cli"], [], "Set it to a star"),
        (OPERATORS, "http://aai.egi.eu", ["cli"], "*@egi.eu", "Set it to an https URL"),
    ],
)
def test_login_settings_that_admit_nobody_or_everybody_are_refused(
    operators: list[dict[str, str]], issuer: str, clients: list[str], subjects: str | list[str], expected: str
) -> None:
    assert expected in " ".join(settings.login_problems(operators, issuer, clients, subjects))


@pytest.mark.parametrize(
    ("of_users", "of_operators", "refused"),
    [(["cli", "mytoken"], [], 1), (["cli", "mytoken"], ["cli"], 0), (["cli"], [], 0)],
)
def test_several_clients_need_a_list_of_the_operators_clients(
    of_users: list[str], of_operators: list[str], refused: int
) -> None:
    problems = settings.login_problems(OPERATORS, ISSUER, of_users, "*@egi.eu", of_operators)
    assert ["vault_config_operator_client_ids: [" in each for each in problems] == [True] * refused


PLAN = Plan(
    steps=[
        Step("create", Ident("policy", "new"), DeclaredObject(Ident("policy", "new"), {}), {}, {"policy": "a\nb\n"}),
        Step("update", Ident("role", "jwt/x"), DeclaredObject(Ident("role", "jwt/x"), {}), {"ttl": 1}, {"ttl": 2}),
        Step("remove", Ident("policy", "old")),
        Step("remove", Ident("vo", "two"), before={"secrets": "all in its folder"}),
    ],
    foreign=[],
    kept=["vo:one", "auth:ldap", "config:ldap", "mount:old"],
    adopted=[],
)


def test_plan_steps_list_each_action_and_object() -> None:
    steps = [f"{step['action']} {step['id']}" for step in steps_of(PLAN)]
    assert steps == ["create policy:new", "update role:jwt/x", "remove policy:old", "remove vo:two"]


def test_plan_diff_shows_created_updated_and_removed_objects() -> None:
    diff = diff_of(PLAN)
    assert "policy:new:\n  policy: |\n    a\n    b\n" in diff["after"]
    assert "policy:new" not in diff["before"]
    assert "ttl: 1" in diff["before"]
    assert "ttl: 2" in diff["after"]
    assert "vo:two" in diff["before"]
    assert "vo:two" not in diff["after"]


def test_messages_about_kept_objects_explain_how_to_remove_them() -> None:
    messages = kept_objects(PLAN)
    assert [message.split()[0] for message in messages] == ["vo:one", "auth:ldap", "mount:old"]
    assert all("vault_config_remove" in message for message in messages)


def test_case_sensitive_subjects_need_a_release_that_has_the_option() -> None:
    versions = ["2.5.9", "2.6.5", "2.6.6", "2.7.2", "2.7.3", "2.8.0"]

    assert [each for each in versions if not settings.case_problems(OPENBAO, each, "true")] == ["2.6.6", "2.7.3", "2.8.0"]
    assert "not HashiCorp Vault" in settings.case_problems(VAULT, "2.8.0", "false")[0]
    assert "Write true or false" in settings.case_problems(OPENBAO, "2.7.3", "ture")[0]
    assert settings.case_problems(VAULT, "2.0.1", "") == []
