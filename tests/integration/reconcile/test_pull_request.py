"""From a copy of the example, without SSH and without the password: add a VO, run the job, apply, and log in as a member."""

import json
import re
import shutil

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.checkouts import Repository
from testkit.local.configured import OPERATOR
from testkit.local.personas import running
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.stand_ins.checkin import CLIENT

pytestmark = pytest.mark.long

WORKFLOW = yaml.safe_load((ROOT / "example/.github/workflows/review.yml").read_text())
STEPS = {step["id"]: step["run"] for step in WORKFLOW["jobs"]["review"]["steps"] if "id" in step}
APPLY = "ansible-playbook -i inventory egi.secrets.operate.apply_config"
WRONG_CANDIDATE = {"endpoint_names": [{"name": "vault.invalid", "candidates": ["ifac"]}]}


@pytest.fixture
def repository(tmp_path, people, authority):
    repository = Repository(tmp_path / "my-secrets", people)
    shutil.copy(authority.ca_file, repository.folder / "tls/ca.crt")
    return repository


def test_the_inventory_is_validated_without_hosts(repository):
    assert "No mistake was found" in repository.run(STEPS["validate"])


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        ({"vault_config_vos": [{"name": "a", "entitlement": "urn:*"}]}, "can match several"),
        ({"vault_config_portals": [{"name": "a", "client": "b"}]}, "client_id"),
        (WRONG_CANDIDATE | {"endpoint_failover_dyndns_url": "https://dyndns.invalid"}, "must be some of the sites"),
        ({"vault_config_web_client_secret": ""}, "is empty"),
        ({"vault_config_review_repository_id": "egi/secrets"}, "must be a number"),
    ],
)
def test_a_mistake_is_found_without_hosts(repository, mistake, message):
    repository.set(**mistake)
    assert message in repository.run(STEPS["validate"], 2)


def test_a_file_that_ansible_ignores_is_named(repository):
    (repository.folder / "inventory/group_vars/vault").mkdir()
    (repository.folder / "inventory/group_vars/vault.yml").write_text("vault_server_ui: false")

    assert "group_vars/vault.yml, because" in repository.run(STEPS["validate"], 2)


def test_without_dyndns_a_wrong_candidate_gives_the_same_warning_as_in_a_deployment(repository):
    repository.set(**WRONG_CANDIDATE, endpoint_failover_dyndns_url="", vault_peer_addresses=["192.0.2.1"])
    task = {"egi.secrets.validate": {"what": ["declarations.members"]}, "vars": {"vault_server_audit_devices": []}}
    (repository.folder / "play.yml").write_text(json.dumps([{"hosts": "vault[0]", "gather_facts": False, "tasks": [task]}]))

    validated, deployed = repository.run(STEPS["validate"]), repository.run("ansible-playbook play.yml")

    for output in (validated, deployed):
        assert output == Mentions("[WARNING]: candidates of vault.invalid", "['ifac']", "ifca, iisas, infn")
    assert "No mistake" not in validated


def test_the_advice_for_a_relative_path_works(repository):
    shutil.copy(repository.folder / "tls/ca.crt", repository.folder / "ca.crt")
    repository.set(vault_config_issuer_ca_file="ca.crt")

    (advice,) = set(re.findall(r'write "(.*?)"', repository.run(STEPS["validate"], 2)))
    repository.set(vault_config_issuer_ca_file=advice)

    assert advice == "{{ vault_files_dir }}/ca.crt"
    assert "No mistake was found" in repository.run(STEPS["validate"])


def test_a_vo_is_added_by_a_pull_request(repository, tmp_path):
    with running(tmp_path) as service:
        issuer, ca = service.checkin.issuer, service.variables["vault_cluster_ca_file"]
        repository.set(
            **{name: value for name, value in service.variables.items() if not name.endswith(("_secret", "_operators"))},
            vault_config_vos=json.loads(json.dumps(service.declared["vos"])),
            vault_config_review_repository_id="42",
            vault_config_review_issuer=issuer,
            vault_config_review_issuer_ca_file=ca,
        )

        def job(event, code=0):
            request = {"URL": f"{issuer}/job?repository_id=42&event_name={event}", "TOKEN": "none"}
            variables = {f"ACTIONS_ID_TOKEN_REQUEST_{name}": value for name, value in request.items()}
            repository.run(STEPS["plan"], code, CURL_CA_BUNDLE=ca, DRIFT=str(event == "schedule").lower(), **variables)
            return (repository.folder / "plan.md").read_text()

        repository.run(APPLY, OIDC_ACCESS_TOKEN=service.checkin.token(OPERATOR))
        repository.set(
            vault_config_vos=[*repository.variables["vault_config_vos"], {"name": "vo.new", "entitlement": "urn:new"}]
        )

        assert "`entitlements = urn:new` **gains**" in job("pull_request")
        with pytest.raises(RefusedError):
            service.login("ada", "vo.new", azp=CLIENT, entitlements=["urn:new"])
        repository.run(APPLY, OIDC_ACCESS_TOKEN=service.checkin.token(OPERATOR))
        member = service.server.client(service.device("ada@egi.eu", "vo.new", ["urn:new"]))
        member.write("secrets/vos/vo.new/a", {"a": "1"})
        assert member.read("secrets/vos/vo.new/a") == {"a": "1"}

        assert "no changes" in job("schedule")
        service.server.client().write("auth/approle/role/back-door", {"token_policies": ["vo-vo.new-write"]})
        assert "role:approle/back-door is not in the inventory" in job("schedule", 2)
