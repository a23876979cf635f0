"""Tests the separate list of OIDC clients that operators may log in with. The server has the lab's configuration."""

import json

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.inventories import Inventory
from testkit.local.configured import OPERATOR
from testkit.local.personas import play, service
from testkit.stand_ins.checkin import CLIENT

__all__ = ["service"]  # fixture
pytestmark = pytest.mark.long

PORTAL = "mytoken"  # an OIDC client for ordinary users
ROLES = ["operator", "configurator"]
ONE_CLIENT = {"vault_config_client_ids": [CLIENT], "vault_config_portals": [], "vault_config_service_accounts": []}


def apply(service, clients, of_users=(CLIENT, PORTAL), **login):
    variables = service.variables | {"vault_config_operator_client_ids": clients, "vault_config_client_ids": [*of_users]}
    role = Inventory("lab", **variables).templar("vault-iisas", "vault_config")
    return service.server.run(role.template(trust_as_template("{{ __vault_config_declared }}")), **login)


def token_of(service, client):
    return service.checkin.token(OPERATOR, azp=client)


def roles_of(service, client):
    """Return the roles that accept an operator's access token from this OIDC client."""
    found = []
    for role in ["personal", *ROLES]:
        try:
            found += [role] * bool(service.login_with(token_of(service, client), role))
        except RefusedError:
            continue
    return found


@pytest.fixture(autouse=True)
def with_both_clients(service):
    apply(service, [CLIENT, PORTAL]).succeeded()


def test_a_token_from_a_client_for_users_gets_no_operator_role(service):
    apply(service, [CLIENT, "only-operators"], jwt=token_of(service, CLIENT)).succeeded()
    assert roles_of(service, PORTAL) == ["personal"]
    assert roles_of(service, CLIENT) == ["personal", *ROLES]
    assert roles_of(service, "only-operators") == ROLES


@pytest.mark.parametrize(("clients", "used"), [([CLIENT], PORTAL), (["fedcloud-cil"], CLIENT)], ids=str)
def test_a_list_that_would_lock_out_the_operator_is_not_applied(service, clients, used):
    message = apply(service, clients, jwt=token_of(service, used)).refused()
    assert "is not in vault_config_operator_client_ids" in message
    assert roles_of(service, used) == ["personal", *ROLES]


def test_a_root_token_can_replace_an_oidc_client_that_no_longer_exists(service):
    apply(service, [CLIENT]).succeeded()
    apply(service, ["new"], token=service.server.root, jwt=token_of(service, "new")).succeeded()
    assert (roles_of(service, "new"), roles_of(service, CLIENT)) == (ROLES, ["personal"])


def test_removing_all_current_oidc_clients_of_users_is_refused(service):
    assert "none of its present clients" in apply(service, [CLIENT], ["other-service"]).refused()
    assert "personal" in roles_of(service, PORTAL)


def own_role(policies, **claims):
    settings = {"role_type": "jwt", "user_claim": "sub", "bound_claims": {"sub": [OPERATOR], **claims}}
    return {"vault_config_roles": [{"auth": "jwt", "name": "own", "settings": settings | {"token_policies": policies}}]}


@pytest.mark.parametrize(
    ("clients", "more", "expected"),
    [
        (["*-cli"], {}, "could match every client"),
        (["a b"], {}, "with a space"),
        ([CLIENT], own_role(["configurator"], azp=[CLIENT, PORTAL]), f"accepts access tokens of {PORTAL}."),
        ([CLIENT], own_role(["default", "operator"]), "accepts access tokens of every client"),
        ([CLIENT], own_role(["operator"], azp=CLIENT), ""),
        ([], own_role(["operator"]) | ONE_CLIENT, "accepts access tokens of every client"),
        ([], ONE_CLIENT, ""),
        ([], {}, "vault_config_operator_client_ids is empty"),
    ],
    ids=["star", "space", "portal", "all clients", "role of the list", "role without list", "one client", "several clients"],
)
def test_preflight_refuses_bypasses_of_the_client_list(service, tmp_path, clients, more, expected):
    task = {"import_role": {"name": "egi.secrets.vault_config", "tasks_from": "preflight"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    result = play(
        service, str(tmp_path / "play.yml"), "-e", json.dumps({"vault_config_operator_client_ids": clients, **more})
    )
    assert (result.returncode, expected in result.stdout) == (2 if expected else 0, True), result.stdout + result.stderr
