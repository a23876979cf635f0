"""After a failed backup, a run destroys no secret, and still revokes."""

import itertools
import json
import shutil
from contextlib import suppress
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import write
from testkit.local.configured import Configured, declared
from testkit.local.reconcile.declarations import JOB, role
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.waiting import wait_for

SECRETS = ("secrets/vos/vo.two/x", "archive/x", "apps/x")


@pytest.fixture
def service(tmp_path, authority):
    cluster = Cluster(tmp_path, ["one"], authority)
    folder = shutil.copytree(ROOT / "files/policies", tmp_path / "policies")
    (folder / "own.hcl").write_text('path "${path}" {\n  capabilities = ["read"]\n}\n')
    with Configured.running(cluster, folder) as started:
        yield started


def with_more(service, paths, **more):
    base = declared(service.provider)
    more["policies"] = [{"name": name, "file": "own.hcl", "variables": {"path": path}} for name, path in paths.items()]
    return base | {kind: [*base[kind], *objects] for kind, objects in more.items()}


def test_deletions_and_conversions_wait_with_all_else_but_revocations(service):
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
    assert {step["id"] for step in first["plan"]} == {
        *("auth:people", "role:jwt/vo.two", "role:jwt/vo.two.writers", "role:jwt/narrowed")
    }
    assert service.log_in("narrowed", "job", a="1").read("apps/x") == {"a": "b"}
    assert Mentions("still in effect", "update policy:other", "remove policy:revoked") in first["problems"]
    assert "is converted" not in str(first["notes"])
    assert {step["id"] for step in service.run(after, remove=remove).succeeded()["plan"]} > {
        *("vo:vo.two", "mount:archive", "mount:apps"),
        *("policy:edited", "policy:new", "policy:old", "role:jwt/switched"),
    }
    assert [root.read(path) for path in SECRETS[:2]] == [None, None]


def versioned(service, **config):
    return with_more(service, {}, mounts=[{"path": "archive", "type": "kv-v2", "objects": {"config": config}}])


@pytest.mark.parametrize("was_declared", [True, False])
@pytest.mark.parametrize("lower", [2, 0], ids=["2", "the default"])
def test_fewer_versions_are_announced_and_wait_for_a_backup(service, lower, was_declared):
    root, wanted = service.client(), versioned(service, max_versions=lower)
    service.run(versioned(service, max_versions=20)).succeeded()
    if not was_declared:  # then the operators may not read the settings before the run
        service.run(with_more(service, {}, mounts=[{"path": "archive", "type": "kv-v2"}])).succeeded()
    wanted["vos"].pop()
    login = {"jwt": service.operator_token}

    plan = service.plan(wanted, login_role="operator", **login).succeeded()["markdown"]
    assert plan == Mentions("max_versions", f"destroys all but its newest {lower or 10} versions")

    stopped = service.run(wanted, backup_first=True, **login).succeeded()
    assert stopped["endangered"] == [{"id": "object:archive/config", "change": "limited to fewer versions"}]
    assert root.read("auth/jwt/role/vo.two")

    service.run(wanted, keep_secrets=True, **login).succeeded()
    assert (root.read("archive/config")["max_versions"], root.read("auth/jwt/role/vo.two")) == (20, None)

    service.run(wanted, **login).succeeded()
    assert root.read("archive/config")["max_versions"] == lower


def test_a_run_that_destroys_no_secret_needs_no_second_pass(service):
    for number in (2, 20):
        service.run(versioned(service, max_versions=number), backup_first=True).succeeded()
        assert service.client().read("archive/config")["max_versions"] == number


def test_a_conversion_is_refused_if_it_would_open_a_denied_secret(service):
    rules = 'path "apps/*" { capabilities = ["read"] }\npath "${path}" { capabilities = ["deny"] }\n'
    (service.policy_dir / "own.hcl").write_text(rules)
    before, after = (
        with_more(service, {"app": "apps/admin"}, mounts=[{"path": "apps", "type": kind}]) for kind in ("kv", "kv-v2")
    )
    service.run(before).succeeded()

    assert "Write apps/data/admin" in service.run(after).refused()
    assert not service.client().read("sys/mounts")["apps/"]["options"]


def test_a_denied_secret_stays_closed_while_its_conversion_waits(service):
    rules = 'path "apps/*" { capabilities = ["read"] }\npath "${path}" { capabilities = ["deny"] }\n'
    (service.policy_dir / "own.hcl").write_text(rules)
    roles = [role("jwt", "app", **JOB, token_policies=["app"])]
    before, after = (
        with_more(service, {"app": denied}, mounts=[{"path": "apps", "type": kind}], roles=roles)
        for kind, denied in (("kv", "apps/admin"), ("kv-v2", "apps/data/admin"))
    )
    service.run(before).succeeded()
    service.client().write("apps/admin", {"a": "b"})

    service.run(after, keep_secrets=True).succeeded()

    with pytest.raises(RefusedError, match="403"):
        service.log_in("app", "job").read("apps/admin")


def test_a_role_does_not_switch_its_policy_if_the_conversion_is_refused(service):
    rules = 'path "apps/*" { capabilities = ["read"] }\npath "${path}" { capabilities = ["deny"] }\n'
    (service.policy_dir / "own.hcl").write_text(rules)
    before, after = (
        with_more(
            service,
            paths,
            mounts=[{"path": "apps", "type": kind}],
            roles=[role("jwt", "app", **JOB, token_policies=[next(iter(paths))], bound_claims={"a": users})],
        )
        for kind, paths, users in (
            ("kv", {"old": "apps/admin", "new": "apps/data/admin"}, ["1", "2"]),
            ("kv-v2", {"new": "apps/data/admin"}, ["1"]),
        )
    )
    service.run(before).succeeded()

    with mock.patch.object(write, "tune", side_effect=RefusedError("one", 400, [], "Refused.")):
        assert service.run(after).refused().replace("\n", " ") == Mentions(
            "mount:apps: Refused", "in effect: update role:jwt/app"
        )

    found = service.client().read("auth/jwt/role/app")
    assert (found["token_policies"], found["bound_claims"]) == (["old"], {"a": ["1"]})


def readable(client, mount):
    """Return the secrets that a token can read with either version, once the mount answers."""

    def read(path):
        with suppress(RefusedError):
            return client.read(f"{mount}/{path}")

    wait_for(lambda: read("open") or read("data/open"), 60)
    return {name for name in ("open", "admin") if read(name) or read(f"data/{name}")}


@pytest.mark.long
@pytest.mark.parametrize("fault", [SystemExit, RefusedError("one", 400, [], "Refused.")], ids=["killed", "refused"])
@pytest.mark.parametrize(("name", "form"), [("app", "hcl"), ("app", "json"), ("renamed", "hcl")])
def test_a_denied_secret_stays_closed_wherever_a_conversion_stops(service, fault, name, form):
    rules = {"${mount}/*": {"capabilities": ["read"]}, "${mount}/${denied}": {"capabilities": ["deny"]}}
    hcl = "".join(f'path "{path}" {{ capabilities = {json.dumps(each["capabilities"])} }}\n' for path, each in rules.items())
    (service.policy_dir / "app").write_text(hcl if form == "hcl" else json.dumps({"path": rules}))
    real, root = Server.write, service.client()

    def declaration(mount, kind, policy, denied):
        roles = [role("jwt", "app", **JOB, token_policies=[policy])]
        found = with_more(service, {}, mounts=[{"path": mount, "type": kind}], roles=roles)
        found["policies"].append({"name": policy, "file": "app", "variables": {"mount": mount, "denied": denied}})
        return found

    for last in itertools.count():
        mount, writes = f"apps{last}", []
        service.run(declaration(mount, "kv", "app", "admin")).succeeded()
        for secret in ("open", "admin"):
            root.write(f"{mount}/{secret}", {"a": "b"})
        old, wanted = service.log_in("app", "job"), declaration(mount, "kv-v2", name, "data/admin")

        def failing(server, path, body, writes=writes, last=last):
            writes += [] if path.startswith("operations/") else [path]
            if writes[last:] == [path]:
                raise fault
            return real(server, path, body)

        with mock.patch.object(Server, "write", failing), suppress(SystemExit):
            service.run(wanted)
        if not writes[last:]:
            break
        assert [readable(each, mount) for each in (old, service.log_in("app", "job"))] == [{"open"}] * 2, writes
        service.run(wanted).succeeded()
        assert (readable(service.log_in("app", "job"), mount), service.run(wanted)["changed"]) == ({"open"}, False)
    assert last >= 3
