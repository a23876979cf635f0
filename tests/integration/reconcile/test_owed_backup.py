"""The service remembers that it needs a backup, until a playbook says that this backup was taken or declined."""

import json
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import ledger
from testkit.local.configured import Configured, declared
from testkit.local.plugins import run_plugin
from testkit.local.reconcile.declarations import JOB, role
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT

RECORD = "operations/data/ledger/backup-owed"


@pytest.fixture(scope="module")
def server(tmp_path_factory, authority):
    cluster = Cluster(tmp_path_factory.mktemp("owed"), ["one"], authority)
    with Configured.running(cluster) as started:
        yield started


def clear(service, stamp, **options):
    connection = {"nodes": service.cluster.arguments, "ca_file": str(service.cluster.ca_file)}
    login = {"jwt": service.operator_token, "login_role": "configurator"} | options
    return run_plugin("clear_owed_backup", stamp=stamp, **connection, **login).succeeded()


def apply(service, **more):
    base = declared(service.provider)
    return service.run(base | {kind: [*base[kind], *each] for kind, each in more.items()}, jwt=service.operator_token)


@pytest.fixture
def service(server):
    """A server that has the AppRole `leaked`, and owes no backup."""
    server.client().delete("sys/mounts/transit")
    server.run().succeeded()
    clear(server, apply(server, roles=[role("approle", "leaked")]).succeeded()["owed_backup"])
    return server


def test_a_run_that_only_adds_owes_no_backup(service):
    vos = [{"name": "vo.new", "entitlement": "urn:new"}]
    assert not apply(service, roles=[role("approle", "leaked"), role("approle", "new")], vos=vos).succeeded()["owed_backup"]


@pytest.mark.parametrize(
    "change",
    [
        lambda wanted: wanted["roles"][0]["settings"].update(bound_subject="ada@egi.eu"),
        lambda wanted: wanted["roles"][0]["settings"].update(token_policies=[]),
        lambda wanted: wanted["roles"][3]["settings"].update(token_bound_cidrs=["192.0.2.1"]),
        lambda wanted: wanted["policies"][1].update(file="default.hcl"),
        lambda wanted: wanted["vos"][0].update(members="read"),
    ],
    ids=["subject", "policy of a role", "address", "text of a policy", "members only read"],
)
def test_any_change_of_access_owes_a_backup(service, change):
    wanted = declared(service.provider)
    wanted["roles"].append(role("approle", "leaked"))
    change(wanted)
    assert service.run(wanted).succeeded()["owed_backup"]


def test_a_new_key_alone_owes_a_backup(service):
    def apply_with(*keys):
        mount = {"path": "transit", "type": "transit", "objects": {f"keys/{name}": {} for name in keys}}
        return apply(service, roles=[role("approle", "leaked")], mounts=[mount]).succeeded()

    clear(service, apply_with("first")["owed_backup"])
    result = apply_with("first", "second")

    assert (result["plan"], bool(result["owed_backup"])) == ([{"action": "create", "id": "key:transit/keys/second"}], True)


def test_a_run_that_fails_late_or_is_refused_returns_the_backup_that_is_owed(service):
    with mock.patch.object(ledger, "record_version", side_effect=RefusedError("one", 500, [], "The write failed.")):
        late = apply(service)
    refused = apply(service, roles=[role("jwt", "typo", **JOB, token_tll="1h")])

    assert ("The write failed" in late.refused(), "token_tll" in refused.refused()) == (True, True)
    assert late["owed_backup"] == refused["owed_backup"] != ""


def test_a_backup_is_owed_after_a_refused_write_until_it_is_cleared(service):
    failed = apply(service, roles=[role("jwt", "lasting", **JOB, token_period="900h")])
    assert ("HTTP 400" in failed.refused(), service.client().read("auth/approle/role/leaked")) == (True, None)
    apply(service).succeeded()

    unchanged = apply(service).succeeded()
    assert (unchanged["changed"], unchanged["owed_before"]) == (False, True)
    assert unchanged["owed_backup"] == failed["owed_backup"]

    clear(service, unchanged["owed_backup"])
    assert not apply(service).succeeded()["owed_backup"]


@pytest.mark.parametrize("path", ["auth/approle/role/leaked", "transit/keys/app"])
def test_a_backup_is_owed_if_the_run_is_killed_right_after_the_change(service, path):
    request = Server.request
    more = {"roles": [role("approle", "leaked")], "mounts": [{"path": "transit", "type": "transit"}]}
    more["mounts"][0]["objects"] = {"keys/app": {}}
    more = more if path.startswith("transit") else {}

    def kill_after(server, method, at, *arguments, **options):
        response = request(server, method, at, *arguments, **options)
        if at == path and method != "GET":
            raise SystemExit
        return response

    with mock.patch.object(Server, "request", kill_after), pytest.raises(SystemExit):
        apply(service, **more)

    result = apply(service, **more).succeeded()
    assert (result["plan"], bool(result["owed_backup"])) == ([], True)


def test_a_backup_does_not_count_for_a_later_revocation(service):
    first = apply(service, roles=[role("approle", "second")]).succeeded()
    apply(service).succeeded()

    clear(service, first["owed_backup"])

    assert apply(service).succeeded()["owed_backup"]


def test_a_record_that_cannot_be_written_delays_no_revocation(service):
    write = Server.write

    def refuse(server, path, body):
        if path == RECORD:
            raise RefusedError("one", 500, [], "The write failed.")
        return write(server, path, body)

    with mock.patch.object(Server, "write", refuse):
        result = apply(service).succeeded()

    assert Mentions("WARNING", "The write failed.", "take_backup") in result["notes"]
    assert (bool(result["owed_backup"]), service.client().read("auth/approle/role/leaked")) == (True, None)


def test_a_record_that_cannot_be_cleared_is_a_warning(service):
    stamp = apply(service).succeeded()["owed_backup"]
    assert "The next run takes another backup" in clear(service, stamp, jwt=service.provider.token("nobody")).output


def test_a_stored_record_is_honoured(service):
    service.client().write(RECORD, {"data": json.loads((ROOT / "tests/samples/backup-owed/1.json").read_text())})
    assert apply(service, roles=[role("approle", "leaked")]).succeeded()["owed_backup"]
