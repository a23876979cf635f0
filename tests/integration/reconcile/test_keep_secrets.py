"""After a failed backup, a run deletes and converts no secret, and still revokes."""

import shutil

import pytest

from tests.integration.configured import Configured, declared
from tests.integration.plugins import REPOSITORY
from tests.integration.reconcile.declarations import JOB, role
from tests.integration.servers import Cluster

SECRETS = ("secrets/vos/vo.two/x", "archive/x", "apps/x")


@pytest.fixture
def service(tmp_path, authority):
    cluster = Cluster(tmp_path, ["one"], authority)
    folder = shutil.copytree(REPOSITORY / "files/policies", tmp_path / "policies")
    (folder / "own.hcl").write_text('path "${path}" {\n  capabilities = ["read"]\n}\n')
    try:
        yield Configured.start(cluster, folder)
    finally:
        cluster.stop()


def with_more(service, paths, **more):
    base = declared(service.provider)
    more["policies"] = [{"name": name, "file": "own.hcl", "variables": {"path": path}} for name, path in paths.items()]
    return base | {kind: [*base[kind], *objects] for kind, objects in more.items()}


def test_deletions_and_conversions_wait_with_their_policies_and_all_else_is_applied(service):
    root = service.client()
    before = with_more(
        service,
        {"edited": "apps/*", "old": "apps/*", "revoked": "apps/*", "other": "myapps/*"},
        mounts=[{"path": path, "type": "kv"} for path in ("archive", "apps")],
        auth=[{"path": "people", "type": "userpass"}],
        roles=[
            role("jwt", "switched", **JOB, token_policies=["old"]),
            role("jwt", "narrowed", **JOB, bound_claims={"a": ["1", "2"]}, token_policies=["old"]),
        ],
    )
    service.run(before).succeeded()
    for path in SECRETS:
        root.write(path, {"a": "b"})
    after = with_more(
        service,
        {"edited": "apps/data/*", "new": "apps/data/*", "other": "myapps/a"},
        mounts=[{"path": "apps", "type": "kv-v2"}],
        roles=[
            role("jwt", "switched", **JOB, token_policies=["new"]),
            role("jwt", "narrowed", **JOB, bound_claims={"a": ["1"]}, token_policies=["new"]),
        ],
    )
    after["vos"].pop()
    remove = ["vo:vo.two", "mount:archive", "auth:people"]

    first = service.run(after, remove=remove, keep_secrets=True).succeeded()

    assert [root.read(path) for path in SECRETS] == [{"a": "b"}] * 3
    assert service.log_in("switched", "job").read("apps/x") == {"a": "b"}
    assert {"auth:people", "role:jwt/vo.two", "policy:revoked", "policy:other", "role:jwt/narrowed"} <= {
        step["id"] for step in first["plan"]
    }
    assert "is converted" not in str(first["notes"])
    assert {step["id"] for step in service.run(after, remove=remove).succeeded()["plan"]} == {
        *("vo:vo.two", "mount:archive", "mount:apps"),
        *("policy:edited", "policy:new", "policy:old", "role:jwt/switched"),
    }
    assert [root.read(path) for path in SECRETS[:2]] == [None, None]
