"""The closing of legacy access while requests fail, and its guard against locking out clients."""

from contextlib import suppress

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError, RefusedError, SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration import uses
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import closing, old_access, records
from testkit import failing_reads
from testkit.local.configured import Configured, declared
from testkit.local.plugins import run_plugin
from testkit.local.saved_objects import SavedObjects
from testkit.local.servers import Cluster

ADA = "ada@egi.eu"
SECRET = f"secrets/users/{ADA}/x"
OLD_POLICY = {"policy": 'path "secrets/*" { capabilities = ["read"] }'}
OLD_ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": ADA, "policies": "user", "claim_mappings": uses.CLAIMS}
OLD = {
    "sys/policies/acl/user": OLD_POLICY,
    "sys/policies/acl/job": OLD_POLICY,
    "sys/policies/acl/personal": OLD_POLICY,
    "auth/jwt/role/anybody": OLD_ROLE,
    "auth/jwt/role/personal": OLD_ROLE,
    "auth/approle/role/job": {"token_policies": ["job"]},
}
TO_CLOSE = ("policy:user", "policy:job", "policy:personal", "role:jwt/anybody", "role:jwt/personal", "role:approle/job")
DECLARED_SINCE = ("auth:approle", "role:approle/backup", "policy:operator")
RECORD = old_access.Record(
    {name: [] for name in (*TO_CLOSE, *DECLARED_SINCE)}, moved=1, default_roles={"jwt": ["anybody", "personal"]}
)


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    """A service after its cutover and its first configuration."""
    cluster = Cluster(tmp_path_factory.mktemp("closing"), ["n1"], authority)
    with Configured.running(cluster) as service:
        root = service.client()
        for method in ("jwt", "approle"):
            root.write(f"sys/auth/{method}", {"type": method})
        for path, content in OLD.items():
            root.write(path, content)
        old_access.create(root, RECORD, [])
        service.run(declared(service.provider, vos=[])).succeeded()
        root.write(SECRET, {"a": "b"})
        yield service


@pytest.fixture
def saved(service, monkeypatch):
    saved = SavedObjects(service.client(), monkeypatch)
    yield saved
    saved.restore()


def user_can_read(service):
    with suppress(RefusedError):
        return bool(service.log_in("", ADA).read(SECRET))
    return False


def close(server):
    return closing.close(server, old_access.read(server))


def run_action(service, **options):
    where = {"nodes": service.cluster.arguments, "ca_file": str(service.cluster.ca_file)}
    return run_plugin("close_old_access", token="", jwt=service.operator_token, **where, **options)


@pytest.mark.parametrize("failing", [["role/personal"], ["config", "role/anybody"]], ids=["role", "settings"])
def test_the_old_default_role_works_until_its_successor_is_written(service, saved, monkeypatch, failing):
    server, write = saved.server, saved.server.write

    def failing_write(path, body):
        if path.removeprefix("auth/jwt/") in failing:
            raise RefusedError("n1", 500, [], "HTTP 500.")
        return write(path, body)

    with monkeypatch.context() as patch:
        patch.setattr(server, "write", failing_write)
        outcome = close(server)

    assert user_can_read(service)
    assert service.log_in("personal", ADA).read(SECRET)
    assert "role:jwt/anybody" in " ".join(outcome.failures)
    assert outcome.tokens_revoked
    assert {"role:approle/job", "policy:job"} <= set(outcome.removed)
    assert close(server).failures == []
    assert user_can_read(service)
    after = service.run(declared(service.provider, vos=[]), check_mode=True)
    assert (after["plan"], after["foreign"]) == ([], [])


def test_a_used_approle_is_closed_only_with_shut_out(service, saved):
    server, role = saved.server, "auth/approle/role/job"
    login = server.read(f"{role}/role-id") | {"secret_id": server.write(f"{role}/secret-id", {})["data"]["secret_id"]}
    path = "auth/approle/login"
    entry = {"type": "response", "request": {"path": path}, "response": server.write(path, login)}
    recorded = [{"role:approle/backup": 60}, dict.fromkeys(uses.used(entry, 1), 120)]

    refusal = run_action(service, uses=recorded).refused()

    assert "role:approle/job, last 1970-01-01 00:02 UTC" in refusal
    assert "approle/backup" not in refusal
    assert server.read(role)
    run_action(service, uses=recorded, shut_out=True).succeeded()
    assert server.read(role) is None


def test_a_used_auth_method_without_roles_counts_as_a_lockout(service):
    lines = closing.losses(service.client(), old_access.Record({"auth:userpass": []}), [{"role:userpass/": 60}])

    assert "auth:userpass, last" in lines[1]


def test_a_node_with_unknown_logins_needs_shut_out(service, saved):
    assert "old logins on n3 could not be read" in run_action(service, unread_nodes=["n3"], check_mode=True)["message"]

    refusal = run_action(service, unread_nodes=["n3"]).refused()

    assert "old logins on n3 could not be read" in refusal
    assert "-e shut_out=true" in refusal
    assert old_access.as_stored(saved.server) == RECORD
    run_action(service, unread_nodes=["n3"], shut_out=True).succeeded()
    assert saved.server.read("auth/approle/role/job") is None


def test_a_missing_list_of_mounts_does_not_prove_that_nobody_has_written(service, monkeypatch, tmp_path):
    server = service.client()
    monkeypatch.setattr(server, "read", lambda _: None)

    with pytest.raises(MigrationError, match="did not list its mounts"):
        records.compare(server, tmp_path / "cutover.snap", all_engines=True)


# No read is exempt. The quick variant skips the faults for which the client raises an error, as it does for HTTP 500.
@pytest.mark.parametrize(
    "skipped",
    [["*: 403", "*: empty", "*: damaged", "*: timeout"], pytest.param([], marks=pytest.mark.long)],
    ids=["quick", "all"],
)
def test_a_failing_read_destroys_nothing_that_the_closing_keeps(service, saved, skipped):
    assert user_can_read(service)

    lost = failing_reads.losses(
        lambda: close(saved.server),
        lambda: saved.names() | ({"the users' access"} if saved.untouched or user_can_read(service) else set()),
        reset=saved.restore,
        legitimate=skipped,
        may_raise=SecretsError,
    )

    assert lost == {}
