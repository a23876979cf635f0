"""The settings of docs/other-providers.md, with tokens in the shape of each provider."""

from dataclasses import dataclass
from typing import Any

import pytest
import yaml
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import settings
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.configured import Configured
from testkit.local.other_providers import PAGE, PROVIDER_SETTINGS
from testkit.local.servers import LOOPBACK, Cluster, free_ports, server_binary
from testkit.paths import ROOT
from testkit.server_versions import CASE_INSENSITIVE_ALIASES, version_of
from testkit.stand_ins.checkin import checkin

pytestmark = pytest.mark.long

ALICE, ADA, BEN = (f"{digit * 8}-7d1e-4c55-8a0b-3f9e6c2d4b71" for digit in "1ab")
CLIENT = "secrets-cli"


@dataclass
class OtherProviderService:
    """A service with another provider."""

    name: str
    server: Configured
    variables: dict[str, Any]

    def subject(self, person):
        return f"{person}@egi.eu" if self.name == "voperson" else person

    def token(self, person, client=CLIENT):
        claims = {
            "keycloak": {"azp": client, "aud": "secrets", "groups": ["/physics"]},
            "iam": {"azp": None, "client_id": client, "groups": ["physics"]},
            "voperson": {"azp": client, "voperson_id": self.subject(person), "sub": self.subject(BEN)},
        }
        return self.server.provider.token(person, **claims[self.name])

    def login(self, person, role="", client=CLIENT):
        response = self.server.client("none").write("auth/jwt/login", {"jwt": self.token(person, client), "role": role})
        return self.server.client(response["auth"]["client_token"])

    def apply(self, **changes):
        role = Inventory("lab", **self.variables | changes).templar("vault-iisas", "vault_config")
        declared = role.template(trust_as_template("{{ __vault_config_declared }}"))
        return self.server.run(declared, token=self.server.root, jwt=self.token(ALICE))


@pytest.fixture(scope="module", params=PROVIDER_SETTINGS)
def other(request, tmp_path_factory):
    directory = tmp_path_factory.mktemp("provider")
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    with checkin(authority, *free_ports(1)) as provider:
        try:
            service = OtherProviderService(request.param, Configured.start(cluster, ROOT / "files/policies"), {})
            service.server.provider = provider
            service.variables = {
                "vault_config_client_ids": [CLIENT],
                "vault_config_operator_client_ids": [CLIENT],
                **yaml.safe_load(PROVIDER_SETTINGS[request.param]),
                "vault_config_issuer": provider.issuer,
                "vault_config_issuer_ca_file": str(authority.ca_file),
                "vault_config_operators": [{"name": "alice", "subject": service.subject(ALICE)}],
                "vault_config_service_accounts": [],
                "vault_config_web_client_secret": "correct horse",
                "vault_peer_addresses": [LOOPBACK],
            }
            service.apply().succeeded()
            yield service
        finally:
            cluster.stop()


def test_each_providers_subject_patterns_pass_validation(other):
    login = [other.variables[f"vault_config_{each}"] for each in ("operators", "issuer", "client_ids")]
    assert settings.login_problems(*login, other.variables.get("vault_config_subjects", "*@egi.eu")) == []


def test_a_user_can_write_to_their_own_folder_and_those_of_their_vos(other):
    ada, own = other.login(ADA), f"{other.subject(ADA)}/"
    ada.write(f"secrets/users/{own}one", {"a": "1"})
    assert ada.names("secrets/users/") == [own]
    for vo in other.variables.get("vault_config_vos", ()):
        other.login(ADA, vo["name"]).write(f"secrets/vos/{vo['name']}/one", {"a": "1"})


@pytest.mark.parametrize("person", [ADA, BEN[:-1], f"{BEN[:-1]}*", "+", f"{BEN}/app", f"{ADA}/../{BEN}"])
def test_no_subject_opens_the_folder_of_another(other, person):
    path = f"secrets/users/{other.subject(BEN)}/app/one"
    other.login(BEN).write(path, {"a": "1"})
    with pytest.raises(RefusedError, match=r"HTTP 40[03]"):
        other.login(person).read(path)


def test_subjects_that_differ_only_in_case_share_a_folder_only_if_they_are_one_user(other):
    first, second = ADA.replace("a", "c"), ADA.replace("a", "C")
    path = f"secrets/users/{other.subject(first)}/one"
    other.login(first).write(path, {"a": "1"})
    entities = {other.login(each).read("auth/token/lookup-self")["entity_id"] for each in (first, second)}
    if CASE_INSENSITIVE_ALIASES.affects(version_of(server_binary())) or len(entities) == 1:
        assert other.login(second).read(path) == {"a": "1"}
    else:
        with pytest.raises(RefusedError, match="HTTP 403"):
            other.login(second).read(path)
    assert "`ada` and `Ada` are one user, and share a folder" in PAGE.text


@pytest.mark.parametrize(
    ("person", "role", "client"),
    [(ADA, "", "other"), (ADA, "", None), (ADA, "operator", CLIENT), (ALICE, "operator", "portal")],
)
def test_other_clients_and_roles_are_refused(other, person, role, client):
    with pytest.raises(RefusedError, match="claim"):
        other.login(person, role, client)


def test_the_user_claim_of_a_running_service_cannot_be_changed(other):
    claim = "sub" if other.name == "voperson" else "voperson_id"
    assert "this service names its users by" in other.apply(vault_config_user_claim=claim).refused()


def test_a_claim_that_was_changed_by_hand_is_repaired(other):
    other.server.client().write("auth/jwt/role/personal", {"role_type": "jwt", "user_claim": "email"})
    assert other.apply().succeeded()["plan"] == [{"action": "update", "id": "role:jwt/personal"}]


def test_a_block_finds_a_user_by_subject_and_by_entity(other):
    subject, entity = other.subject(ADA), other.login(ADA).read("auth/token/lookup-self")["entity_id"]
    patterns = [other.variables.get("vault_config_subjects", "*@egi.eu")]
    assert [blocks.subject_of(other.server.client(), each, patterns) for each in (subject, entity)] == [subject] * 2
