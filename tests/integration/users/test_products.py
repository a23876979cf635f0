"""Blocking, removal, the usage report and the search for undeclared permissions work with OpenBao and Vault."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.authority import Authority
from testkit.local.configured import Configured
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster
from testkit.system_programs import need

pytestmark = pytest.mark.long

ADA = "ada@egi.eu"


@pytest.fixture(params=["openbao", "vault"])
def service(request, tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, ["one"], Authority(tmp_path))
    if request.param == "vault":
        monkeypatch.setenv("VAULT_TEST_BINARY", str(need("vault")))
        with (cluster.servers[0].directory / "server.hcl").open("a") as file:
            file.write("disable_mlock = true\n")
    with Configured.running(cluster) as started:
        yield started


def test_an_abusive_user_is_found_blocked_and_removed(service):
    def run(name, **options):
        login = {"nodes": service.cluster.arguments, "ca_file": str(service.cluster.ca_file), "jwt": service.operator_token}
        return run_plugin(name, **login, **options).succeeded()

    def compared():
        return service.drift(login_role="operator", jwt=service.operator_token).succeeded()

    service.run().succeeded()
    ada, root = service.log_in("personal", ADA), service.client()
    ada.write(f"secrets/users/{ADA}/large", {"a": "x" * 500_000})
    locker = ada.write("auth/token/create", {"policies": ["default"], "renewable": False})["auth"]["client_token"]
    service.client(locker).write("cubbyhole/large", {"a": "x" * 400_000})
    ada._transport.request(
        "GET", f"/v1/secrets/users/{ADA}/large", {"X-Vault-Token": ada._token.reveal(), "X-Vault-Wrap-TTL": "1h"}
    )
    root.write(f"identity/entity/id/{ada.read('auth/token/lookup-self')['entity_id']}", {"policies": ["operator"]})
    assert f"gives the policy operator to {ADA}" in compared()["grants"][0]
    assert [folder["folder"] for folder in run("usage")["folders"][:2]] == ["lockers and wrapped answers", f"users/{ADA}"]

    assert "Logins: 1, lockers: 1, wrapped responses: 1" in run("person", person=ADA, state="blocked")["messages"][1]
    with pytest.raises(RefusedError):
        service.log_in("personal", ADA).read("auth/token/lookup-self")
    assert [compared()[each] for each in ("grants", "open_blocks", "not_compared")] == [[], [], []]
    assert compared()["blocked"][0]["subject"] == ADA

    assert "Deleted secrets: 1" in run("person", person=ADA, state="removed")["messages"][0]
    run("person", person=ADA, state="unblocked")
    with pytest.raises(RefusedError):
        ada.read("auth/token/lookup-self")
    assert service.log_in("personal", ADA).names(f"secrets/users/{ADA}/") == []
