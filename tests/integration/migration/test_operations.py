"""A migration with the operations that the playbooks call."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.configured import Configured, Provider, declared
from testkit.local.migration import POLICIES, client, old_server, opened, restored
from testkit.local.plugins import run_plugin

pytestmark = pytest.mark.long


def token_without_policies(cluster, root, provider):
    """Return the accessor of a token that could have permissions only through groups."""
    role = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "ada@egi.eu", "token_no_default_policy": True}
    client(cluster, root).write("auth/jwt/role/bare", role)
    login = {"role": "bare", "jwt": provider.token("ada@egi.eu")}
    return client(cluster, "none").write("auth/jwt/login", login)["auth"]["accessor"]


def test_all_migration_modules_work_in_sequence(people, authority, tmp_path, monkeypatch):
    provider, snapshot = Provider(), tmp_path / "old.snap"
    listed = run_plugin("check_config", declared=declared(provider), policy_dir=str(POLICIES))
    target = {"version": "2.7.2", "objects": listed["objects"]}
    with old_server(tmp_path / "old", authority, provider, {"jwt_validation_pubkeys": [provider.public_key]}, 5) as old:
        token_without_policies(old.cluster, old.tokens["root"], provider)
        holder = opened(old, tmp_path / "first.snap")
        monkeypatch.setattr(Operation, "run_on_host", first_node(holder))
        read_the_old_service(old, target, snapshot, monkeypatch)

    with restored(snapshot, OPENBAO, tmp_path / "new", authority) as cluster:
        ceremony = Ceremony(cluster, people, tmp_path / "controller")
        new, homes = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file)}, {"gnupg_homes": ceremony.homes("alice")}
        operators = [
            {key: operator[key] for key in ("name", "pgp_key_file")} for operator in ceremony.operators
        ]  # omits the optional key `shares`
        holders = {"operators": operators, "threshold": 2, **homes}
        keys = {"cluster_name": "test", "root_token_operator": "alice", **holders}
        options = {"node_snapshot": str(snapshot), "socket": str(cluster.servers[0].socket), "target": target, **keys, **new}

        assert not run_plugin("check_old_keys", **keys).succeeded()["changed"]
        run_plugin("replace_old_keys", check_mode=True, **options).succeeded()
        assert ceremony.api(cluster.servers[0]).seal_status().sealed
        converted = run_plugin("replace_old_keys", **options).succeeded()
        assert converted["message"].startswith("1 old root tokens are revoked.")

        copy = {"bundle": converted["bundle"], **new, **homes}
        run_plugin("unseal_copy", **copy).succeeded()
        run_plugin("submit_new_shares", node_bundle="bundle.json", **new, **holders).succeeded()
        assert "Every secret is there" in run_plugin("prove_copy", snapshot=str(snapshot), rehearsed=True, **copy)["message"]
        run_plugin("check_no_writes", snapshot=str(snapshot), **copy).succeeded()
        root = root_token.decrypt(bundle.parse(converted["bundle"], "new"), ceremony.homes("alice")).reveal()
        client(cluster, root).write("secrets/new", {"a": "b"})
        assert "1 written" in run_plugin("check_no_writes", snapshot=str(snapshot), **copy).refused()
        names = run_plugin("read_names", names={"settings": {}})
        assert names["addresses"] == {}

        Configured(cluster, provider, POLICIES, root).run().succeeded()
        later = token_without_policies(cluster, root, provider)
        assert run_plugin("read_old_access", until="2020-01-01", token=root, **new)["todo"]
        assert run_plugin("close_old_access", shut_out=True, token=root, **new)["changed"]
        assert later not in client(cluster, root).names("auth/token/accessors")
        assert "No legacy" in run_plugin("read_old_access", until="2020-01-01", token=root, **new)["notes"][0]


def first_node(holder):
    """Return a mock for the modules that run on the first node."""

    def run_on_host(operation, module, options):
        assert operation._requires_connection
        if module == "ansible.builtin.stat":
            return {"stat": {"exists": False}}  # the other operator's run has ended
        response = holder.answer(options["request"])
        return {"failed": True, "msg": response["problem"]} if response["problem"] else response

    return run_on_host


def read_the_old_service(old, target, snapshot, monkeypatch):
    where = {"nodes": old.cluster.arguments, "members": ["old"], "ca_file": str(old.cluster.ca_file)}
    monkeypatch.delenv("OLD_VAULT_TOKEN", raising=False)
    run_plugin("check_old_service", **where).succeeded()
    assert "Set OLD_VAULT_TOKEN" in run_plugin("check_old_service", target=target, **where).refused()
    monkeypatch.setenv("OLD_VAULT_TOKEN", old.tokens["root"])

    for from_snapshot in (False, True):
        found = run_plugin("survey_old_service", target=target, from_snapshot=from_snapshot, **where)
        assert (found["blockers"], "3 of 5 keys" in found["report"]) == ([], True)
    run_plugin("check_old_service", target=target, **where).succeeded()
    assert "has passed" in run_plugin("check_old_service", target=target, until="2020-01-01", **where).refused()

    for check_mode in (True, False):
        assert run_plugin("snapshot_old_service", snapshot=str(snapshot), check_mode=check_mode, **where)["changed"]
        assert snapshot.exists() != check_mode
    run_plugin("check_old_service", unchanged_since=str(snapshot), **where).succeeded()
    client(old.cluster, old.tokens["root"]).write("secrets/late", {"a": "b"})
    assert "1 written" in run_plugin("check_old_service", unchanged_since=str(snapshot), **where).refused()
