"""The steps of a migration on real servers. The Molecule scenario `migration` tests the playbooks on hosts."""

import json
import time

import pytest

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError, RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration import uses
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration.holder import Holder
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import closing, old_access, old_service, records, survey
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.configured import ISSUER, Provider, declared
from testkit.local.migration import POLICIES, client, is_forbidden, moved, old_server, opened, running
from testkit.local.plugins import run_plugin
from testkit.local.servers import free_ports, server_binary
from testkit.stand_ins.old_vault import ENTITLEMENT, VO
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


def declaration(old):
    found = declared(old.provider, vos=[{"name": VO, "entitlement": ENTITLEMENT}])
    found["auth"].append({"path": "oidc", "type": "oidc"})
    found["vo_template"]["web_auth"] = "oidc"
    return found


def target_of(old, product=products.OPENBAO):
    options = {"declared": declaration(old), "policy_dir": str(POLICIES)}
    objects = run_plugin("check_config", **options)["objects"]
    return Target(product, "2.7.2", objects, ["*@egi.eu"], ["cli"], ISSUER)


@pytest.fixture(scope="module")
def holder(old, tmp_path_factory):
    return opened(old, tmp_path_factory.mktemp("snapshot") / "old.snap")


@pytest.fixture(scope="module")
def snapshot(holder):
    return holder.snapshot


@pytest.fixture(scope="module", params=["openbao", "vault"])
def new(request, *, old, holder, people, authority, tmp_path_factory):
    target = target_of(old, products.product_named(request.param))
    with moved(old, holder, target, tmp_path_factory.mktemp("new"), people=people, authority=authority) as migrated:
        yield migrated


def test_the_survey_changes_nothing_and_needs_no_permission_to_read_a_secret(old, snapshot):
    with old_service.logged_in(old.apis, old.tokens["reader"]) as server:
        report = " ".join(survey.report(old_service.survey(server, content=True), target_of(old)).split())
        assert records.compare(server, snapshot).changes == ""
        assert is_forbidden(server, "GET", f"secrets/vos/{VO}/shared")

    for expected in (
        "Seal: shamir, 3 of 5 keys",
        "Mount secrets/: kv version 1, 300 secrets",
        "Mount team/: kv version 2, 1 secrets",
        "Audit devices: file (file)",
        "Live tokens: 6, of which 1 lockers and 2 root tokens",
        f"group:web-members, as group:vo-{VO}",
        "Cannot work - After close_old_access: 2 secrets that no declared policy covers",
        "OpenBao supports a migration only from Vault 1.14.1",
        "refuses, of 202: guest@example.org.",
        "that are not declared: entitlements-in-token, portal.",
        "may be in use: jwt/anybody, jwt/demo accept tokens of any client",
        f"vault_config_vos: - name: {VO} entitlement: {ENTITLEMENT}",
    ):
        assert expected in report
    assert "lose these paths" not in report


def test_the_survey_of_a_snapshot_matches_that_of_the_server(old, holder):
    with old_service.logged_in(old.apis, old.tokens["reader"]) as server:
        live = old_service.survey(server, content=True)

    found = json.loads(json.dumps(holder.answer({"do": "survey"})))["facts"]

    differing = {name for name in live if live[name] != found.get(name)}
    assert differing - {"mounts"} == {"audit", "members", "dead_peers", "quotas", "seal", "settings"}
    assert found["settings"] == live["settings"] | {"plugins": None}
    assert not any(live["settings"].values()), "the defaults of a server are not reported"
    assert "Audit devices: cannot be read from a snapshot" in survey.report(found, target_of(old))


def test_a_token_with_missing_permissions_is_reported(old):
    with pytest.raises(MigrationError, match="Set OLD_VAULT_TOKEN to another token"):  # noqa: SIM117
        with old_service.logged_in(old.apis, old.tokens["job"]) as server:
            old_service.survey(server, content=False)


def test_wrong_keys_are_detected_before_the_cutover(old, snapshot):
    holder = Holder(server_binary(), snapshot)

    responses = [
        holder.answer({"do": "key", "key": key}) for key in (old.keys[0], old.keys[0], "Unseal Key 2: x", old.keys[1])
    ]
    wrong = holder.answer({"do": "key", "key": "5a" * 32 + "00"})

    assert [response["given"] for response in responses] == [1, 1, 1, 2]
    assert "given already" in responses[1]["problem"]
    assert "not an unseal key" in responses[2]["problem"]
    assert (wrong["given"], "do not open the snapshot" in wrong["problem"]) == (0, True)
    assert "Only 0 of 3" in holder.answer({"do": "survey"})["problem"]


def test_openbao_does_not_join_a_cluster_of_vault(old, people, authority, tmp_path):
    with running(tmp_path / "other", authority, server_binary(), ["n1", "n2"]) as cluster:
        ceremony = Ceremony(cluster, people, tmp_path / "controller")
        ceremony.init().succeeded()
        mixed = [*old.cluster.arguments, cluster.arguments[1]]

        for result in (
            ceremony.preflight(nodes=mixed),
            ceremony.init(nodes=mixed),
            ceremony.unseal("alice", "bob", nodes=mixed, join_timeout=10),
        ):
            assert "different products (HashiCorp Vault on old; OpenBao on n2)" in result.refused()
        assert ceremony.api(cluster.servers[1]).seal_status().progress == 0


def test_all_secrets_are_migrated_and_verification_detects_a_missing_one(old, new, snapshot, tmp_path):
    assert "300 secrets in secrets/" in records.prove(new.root, snapshot)
    assert {path: new.root.read(path)["value"] for path in old.secrets} == old.secrets
    assert new.root.read("team/data/dns")["data"] == {"value": "first"}
    assert not any(key in json.dumps(new.converted) for key in (*old.keys, *old.tokens.values()))

    fewer = tmp_path / "fewer.snap"
    snapshots.copy_filtered(snapshot, fewer, lambda path: not path.endswith("/s7"))
    with pytest.raises(MigrationError, match="1 written in secrets/"):
        records.prove(new.root, fewer)


def test_old_root_tokens_are_revoked_but_not_their_children(old, new):
    for name in ("root", "second root"):
        assert is_forbidden(client(new.cluster, old.tokens[name]), "GET", "auth/token/lookup-self")
    assert client(new.cluster, old.tokens["job"]).read("team/data/dns")
    accessors = new.root.names("auth/token/accessors")
    policies = [
        new.root.write("auth/token/lookup-accessor", {"accessor": accessor})["data"]["policies"] for accessor in accessors
    ]
    assert policies.count(["root"]) == 1


def test_migration_replaces_the_unseal_shares_and_rotates_the_encryption_key(old, new):
    assert new.root.read("sys/key-status")["term"] == 2
    new.cluster.servers[0].restart()
    with pytest.raises(RefusedError):
        for key in old.keys[:3]:
            new.root.write("sys/unseal", {"key": key})

    assert new.ceremony.unseal("bob", "carol").succeeded()["active"] == "n1"


def test_old_access_works_after_the_first_configuration_until_it_is_closed(old, new, snapshot):
    ada, locker, job = (client(new.cluster, old.tokens[name]) for name in ("ada", "locker", "job"))
    with pytest.raises(MigrationError, match=r"Run egi\.secrets\.site first"):
        closing.close(new.root, old_access.read(new.root))
    new.service.run(declaration(old)).succeeded()

    assert "renew-self" not in new.root.read("sys/policies/acl/default")["policy"]
    assert "renew-self" not in new.root.read("sys/policies/acl/vo-members")["policy"]
    assert ada.write("auth/token/renew-self", {})["auth"]["lease_duration"] > 0
    assert job.write("auth/token/renew-self", {})["auth"]["lease_duration"] > 0
    assert job.read("team/data/dns")
    assert locker.read("cubbyhole/db") == {"password": "in the locker"}
    assert locker.read(f"secrets/vos/{VO}/shared")
    assert records.compare(new.root, snapshot).changes == ""
    operator = new.service.log_in("operator")
    record = old_access.read(operator)
    assert set(record.objects) == {
        *("auth:userpass", "role:jwt/anybody", "role:jwt/member", "token-role:jobs", "group:members"),
        *("policy:user", "policy:vo-members", "policy:job", "policy:migration", "policy:personal", "role:jwt/demo"),
    }
    assert (record.lockers, record.lockers_end > time.time()) == (1, True)
    assert closing.close(operator, record).failures
    assert old_access.read(operator) == record

    for _ in range(2):  # as after an interruption
        assert closing.close(new.service.log_in("configurator"), record).failures == []

    assert all(is_forbidden(each, "GET", "auth/token/lookup-self") for each in (ada, locker, job))
    assert old_access.read(operator) == old_access.Record()
    assert new.service.run(declaration(old), check_mode=True)["foreign"] == ["mount:team"]
    assert new.root.names("auth/token/roles") == []
    assert records.compare(new.root, snapshot).changes == ""
    new.service.log_in("personal", "ada@egi.eu").write("secrets/users/ada@egi.eu/new", {"a": "b"})
    assert records.compare(new.root, snapshot).changes == "1 written in secrets/"


def test_the_last_uses_of_legacy_access_are_read_from_a_real_audit_log(old, tmp_path):
    moved = int(time.time()) + 1
    wait_for(lambda: time.time() > moved, 5)
    client(old.cluster, "none").write("auth/jwt/login", {"jwt": old.provider.token("dan@egi.eu")})
    client(old.cluster, old.tokens["locker"]).read(f"secrets/vos/{VO}/shared")
    lines = (old.cluster.directory / "audit.log").read_text().splitlines()

    uses.follow(['{"time": "2026', *lines], tmp_path / "uses.json", moved)

    record = old_access.Record(
        {"role:jwt/anybody": [], "role:jwt/member": [], "group:members": ["vo-members"]}, 1, moved + 99
    )
    doors = old_access.status_messages(record, [{}, json.loads((tmp_path / "uses.json").read_text())], moved)
    assert ["last used" in door for door in doors] == [True, False, True, True]


def test_a_secret_that_openbao_cannot_return_is_named_without_its_value(people, authority, tmp_path):
    # This path sorts second, so a spot check of every nth secret would skip it.
    provider, path = Provider(), "secrets/users/user0@egi.eu/z"
    login = {"jwt_validation_pubkeys": [provider.public_key]}
    with old_server(tmp_path / "old", authority, provider, login, 30) as old:
        root = client(old.cluster, old.tokens["root"])
        root.delete("secrets/users/guest@example.org/a b")
        # Vault 1.19 stores this number. Later releases refuse the request.
        record = path.replace("secrets", f"sys/raw/logical/{root.read('sys/mounts')['secrets/']['uuid']}")
        root.write(record, {"value": '{"n": 1e400}'})
        holder = opened(old, tmp_path / "old.snap")

    with moved(old, holder, target_of(old), tmp_path / "new", people=people, authority=authority) as new:
        summary = records.prove(new.root, holder.snapshot)
        assert ("version 1, 15 were also read" in summary, "Every secret is there" in summary) == (True, False)
        with pytest.raises(MigrationError, match=f"{path}: HTTP 500") as error:
            records.prove(new.root, holder.snapshot, read_all=True)

    assert "1e400" not in str(error.value)


def test_the_survey_reports_an_old_host_that_is_down_with_a_remedy(old, monkeypatch):
    monkeypatch.setenv("OLD_VAULT_TOKEN", old.tokens["reader"])
    (up,) = old.cluster.arguments
    nodes = [up, up | {"name": "off", "url": f"https://localhost:{free_ports(1)[0]}"}]
    options = {"nodes": nodes, "ca_file": str(old.cluster.ca_file), "target": {"version": "2.7.2", "objects": {}}}

    found, left_out, serving, misspelt = (
        run_plugin("survey_old_service", members=["old", "off"], down=down, **options)
        for down in ([], ["off"], ["old"], ["of"])
    )

    assert "STOPS THE MOVE: The old host off does not respond" in found.succeeded()["report"]
    assert "add it to migration_old_hosts_down" in found["blockers"][0]
    assert left_out["blockers"] == []
    assert up["url"] in left_out["report"], "the survey says what happens to its name"
    assert "old serves users" in serving.refused()
    assert "has of, which is not in the group" in misspelt.refused()
