"""What somebody has changed on the server stops only that object, and what depends on it. Carol is removed in each run."""

import itertools
import shutil

import pytest

from testkit.local.configured import OPERATOR, Configured, declared
from testkit.local.reconcile.declarations import JOB, quota, role
from testkit.local.servers import Cluster
from testkit.messages import Mentions
from testkit.paths import ROOT

CAROL = "carol@egi.eu"
ADMINS = {"key_type": "ca", "allow_user_certificates": True, "allowed_users": ["admin", "root"]}
_numbers = itertools.count()


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    directory = tmp_path_factory.mktemp("conflicts")
    cluster = Cluster(directory, ["one"], authority)
    folder = shutil.copytree(ROOT / "files/policies", directory / "policies")
    (folder / "own.hcl").write_text('path "${path}" {\n  capabilities = ["read"]\n}\n')
    with Configured.running(cluster, folder) as started:
        yield started


@pytest.fixture
def root(service):
    return service.client()


@pytest.fixture
def at(root):
    """A name for the mounts of one test."""
    name = f"test{next(_numbers)}"
    yield name
    root.delete(f"sys/auth/{name}")


def with_more(service, paths=None, **more):
    """Return a declaration with more objects, and with a policy that may read each of the `paths`."""
    base = declared(service.provider)
    more["policies"] = [
        *more.get("policies", ()),
        *({"name": name, "file": "own.hcl", "variables": {"path": path}} for name, path in (paths or {}).items()),
    ]
    return base | {kind: [*base.get(kind, ()), *objects] for kind, objects in more.items()}


def apply_with_carol(service, declaration):
    for each in declaration["roles"][1:3]:
        each["settings"]["bound_claims"] = {"azp": ["cli"], "sub": [OPERATOR, CAROL]}
    service.run(declaration).succeeded()


def remove_carol(service, declaration, **options):
    """Apply a declaration as an operator, require that Carol is none afterwards, and return the problems."""
    options |= {"jwt": service.operator_token}
    planned = service.run(declaration, check_mode=True, **options).succeeded()
    result = service.run(declaration, **options).succeeded()
    assert service.client().read("auth/jwt/role/operator")["bound_claims"]["sub"] == [OPERATOR]
    assert (planned["plan"], planned["problems"]) == (result["plan"], result["problems"])
    return [each for each in result["problems"] if not each.startswith("CRITICAL")]  # that one is about the lost mount


def skipped(message):
    return set(message.rpartition(": ")[2].removesuffix(".").split(", "))


def recreate(root, path, kind):
    root.delete(path)
    root.write(path, {"type": kind})


@pytest.mark.parametrize("change", ["versioning", "type"])
def test_nothing_switches_to_a_changed_mount(service, root, at, change):
    def declaration(paths, switched, *more):
        roles = [role("jwt", "switched", **JOB, token_policies=[switched]), *more]
        return with_more(service, paths, mounts=mounts, roles=roles)

    mounts = [{"path": at, "type": "kv-v1"}, {"path": f"{at}-old", "type": "kv"}]
    paths = {"narrowed": f"{at}/*", "same": f"{at}/a", "other": "secrets/a"}
    apply_with_carol(service, declaration(paths | {"moved": f"{at}-old/*", "old": "secrets/old"}, "old"))
    if change == "versioning":
        root.write(f"sys/mounts/{at}/tune", {"options": {"version": "2"}})
    else:
        recreate(root, f"sys/mounts/{at}", "transit")
    mounts.pop()
    paths |= {"narrowed": f"{at}/public/*", "other": "secrets/b", "moved": f"{at}/*"}
    wanted = declaration(paths, "same", role("jwt", "new", **JOB, token_policies=["moved"]))

    conflict, others = remove_carol(service, wanted, remove=[f"mount:{at}-old"])

    assert conflict == Mentions(f"mount:{at} ", "cannot be downgraded" if change == "versioning" else "the type transit")
    assert skipped(others) == {"policy:moved", "policy:old", "role:jwt/switched", "role:jwt/new", f"mount:{at}-old"}
    for name, path in {"narrowed": f"{at}/public/*", "other": "secrets/b", "moved": f"{at}-old/*"}.items():
        assert path in root.read(f"sys/policies/acl/{name}")["policy"]
    assert (root.read("auth/jwt/role/switched")["token_policies"], root.read("auth/jwt/role/new")) == (["old"], None)
    assert f"{at}-old/" in root.read("sys/mounts")


def test_the_operators_policy_never_waits(service, root, at):
    mounts = [{"path": at, "type": "kv"}]
    apply_with_carol(service, with_more(service, mounts=mounts))
    recreate(root, f"sys/mounts/{at}", "transit")
    rule = f'path "{at}/*" {{ capabilities = ["list"] }}\n'
    (service.policy_dir / "more.hcl").write_text((service.policy_dir / "configurator.hcl").read_text() + rule)
    wanted = with_more(service, mounts=mounts)
    wanted["policies"][3]["file"] = "more.hcl"

    assert remove_carol(service, wanted) == [Mentions("the type transit")]
    assert rule.strip() in root.read("sys/policies/acl/configurator")["policy"]


def test_roles_of_a_replaced_ca_are_narrowed_and_deleted_but_not_created(service, root, at):
    def declaration(**roles):
        objects = {"config/ca": {"key_type": "ed25519"}} | {f"roles/{name}": each for name, each in roles.items()}
        paths = {"signer": f"{at}/sign/new"} if "new" in roles else {}
        return with_more(service, paths, mounts=[{"path": at, "type": "ssh", "objects": objects}])

    apply_with_carol(service, declaration(admins=ADMINS, old=ADMINS))
    root.delete(f"{at}/config/ca")
    root.write(f"{at}/config/ca", {"key_type": "ed25519"})
    wanted = declaration(admins=ADMINS | {"allowed_users": ["admin"]}, new=ADMINS)

    conflict, others = remove_carol(service, wanted)

    assert (root.names(f"{at}/roles"), root.read(f"{at}/roles/admins")["allowed_users"]) == (["admins"], "admin")
    assert (conflict, skipped(others)) == (Mentions("This CA was replaced"), {f"object:{at}/roles/new", "policy:signer"})


def test_nothing_is_created_beside_a_key_whose_conflict_only_the_run_can_see(service, root, at):
    service.run(with_more(service, mounts=[{"path": at, "type": "transit"}])).succeeded()
    root.write(f"{at}/keys/a", {"type": "ed25519"})
    mount = {"path": at, "type": "transit", "objects": {"keys/a": {"type": "aes256-gcm96"}, "keys/b": {}}}

    conflict, others = service.run(with_more(service, mounts=[mount]), jwt=service.operator_token).succeeded()["problems"]

    assert (conflict, skipped(others)) == (Mentions("type is ed25519"), {f"key:{at}/keys/b"})
    assert root.names(f"{at}/keys") == ["a"]


def test_a_mount_of_another_type_keeps_its_roles_and_the_record_of_its_lost_key(service, root, at):
    objects = {"config/ca": {"key_type": "ed25519"}, "roles/admins": ADMINS}
    mounts = [{"path": at, "type": "ssh", "objects": objects}]
    apply_with_carol(service, with_more(service, mounts=mounts))
    recreate(root, f"sys/mounts/{at}", "pki")
    root.write(f"{at}/roles/admins", {"allowed_domains": ["example.org"]})

    _, others = remove_carol(service, with_more(service, mounts=mounts))

    assert skipped(others) == {f"key:{at}/config/ca", f"object:{at}/roles/admins"}
    assert root.read(f"{at}/roles/admins")["allowed_domains"] == ["example.org"]
    recreate(root, f"sys/mounts/{at}", "ssh")
    assert Mentions("This key existed") in service.run(with_more(service, mounts=mounts)).succeeded()["problems"]


@pytest.mark.parametrize("kind", ["oidc", "approle", "userpass"])
def test_nothing_is_created_in_an_auth_method_of_another_type(service, root, at, kind):
    def declaration(claims):
        method = {"path": at, "type": "jwt", "settings": {"jwt_validation_pubkeys": [service.provider.public_key]}}
        roles = [role(at, "job", **JOB, bound_claims={"a": claims}), role(at, "other", **JOB)]
        groups = [{"name": at, "policies": ["personal"], "auth": at, "alias": "staff"}]
        return with_more(service, auth=[method], roles=roles, groups=groups, policies=[{"name": at, "file": "named.hcl"}])

    rule = 'path "secrets/{{identity.entity.aliases.${' + at + '_accessor}.name}}" { capabilities = ["read"] }'
    (service.policy_dir / "named.hcl").write_text(rule)
    apply_with_carol(service, declaration(["1", "2"]))
    recreate(root, f"sys/auth/{at}", kind)
    if kind != "userpass":
        root.write(f"auth/{at}/role/job", {**JOB, "bound_claims": {"a": ["1", "2"]}})

    conflict, others = remove_carol(service, declaration(["1"]))

    waiting = {f"config:{at}", f"role:{at}/other", f"group:{at}", f"policy:{at}"}
    assert skipped(others) == waiting | (set() if kind == "oidc" else {f"role:{at}/job"})
    assert (conflict, root.read(f"auth/{at}/role/other")) == (Mentions(f"the type {kind}"), None)
    if kind == "oidc":
        assert root.read(f"auth/{at}/role/job")["bound_claims"] == {"a": ["1"]}


def test_a_fixed_field_stops_only_its_role(service, root, at):
    apply_with_carol(service, with_more(service, roles=[role("approle", at, local_secret_ids=True)]))

    problems = remove_carol(service, with_more(service, roles=[role("approle", at), role("approle", "new")]))

    assert problems == [Mentions(f"role:approle/{at}", "local_secret_ids is True")]
    assert root.read("auth/approle/role/new")


def test_a_mount_and_a_rate_limit_wait_for_a_path_that_somebody_else_has_taken(service, root, at):
    apply_with_carol(service, with_more(service))
    root.write(f"sys/mounts/{at}/theirs", {"type": "kv"})
    root.write("sys/quotas/rate-limit/theirs", {"path": "secrets/", "rate": 1000})
    mounts = [{"path": at, "type": "transit", "objects": {"keys/a": {}}}]
    wanted = with_more(service, mounts=mounts, quotas=[quota("ours", "secrets/"), quota("inside", at)])

    mount, limit, others = remove_carol(service, wanted)

    assert (mount, limit) == (Mentions(f"while mount:{at}/theirs exists"), Mentions("quota:theirs is not in the inventory"))
    assert skipped(others) == {f"key:{at}/keys/a", "quota:inside"}


@pytest.mark.parametrize("preflight", [True, False])
def test_a_mistake_in_the_inventory_refuses_the_run_and_names_the_urgent_way(service, root, preflight):
    apply_with_carol(service, with_more(service))

    message = service.run(with_more(service, {"wrong": "a/*/b"}), validate_only=preflight).refused()

    assert message == Mentions("Nothing was changed", "still has access", "block_user")
    assert CAROL in root.read("auth/jwt/role/operator")["bound_claims"]["sub"]
