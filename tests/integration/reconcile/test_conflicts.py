"""After a conflict, a run only revokes. Carol is removed in each run."""

import itertools
import re
import shutil

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.configured import ISSUER, OPERATOR, Configured, Provider, declared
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


def waiting(problems):
    """Return the changes that can remove a right, and the other objects that wait."""
    lines = ([each for each in problems if each.startswith(words)] for words in ("These changes wait", "The changes of"))
    return tuple(set(re.findall(r"\b[a-z]+:[\w/.-]*\w", str(each))) for each in lines)


def recreate(root, path, kind):
    root.delete(path)
    root.write(path, {"type": kind})


def convert(root, path):
    root.write(f"sys/mounts/{path}/tune", {"options": {"version": "2"}})


@pytest.mark.parametrize("change", ["versioning", "type"])
def test_everything_waits_and_what_would_remove_a_right_is_named(service, root, at, change):
    def declaration(paths, switched, *more):
        roles = [role("jwt", "switched", **JOB, token_policies=[switched]), *more]
        return with_more(service, paths, mounts=mounts, roles=roles)

    mounts = [{"path": at, "type": "kv"}, {"path": f"{at}-old", "type": "kv"}]
    apply_with_carol(service, declaration({"moved": "prod/*", "old": "secrets/old"}, "old"))
    convert(root, at) if change == "versioning" else recreate(root, f"sys/mounts/{at}", "transit")
    mounts.pop()
    wanted = declaration({"moved": f"{at}/*", "new": "secrets/b"}, "new", role("jwt", "new", **JOB))

    conflict, *others = remove_carol(service, wanted, remove=[f"mount:{at}-old"])

    assert conflict == Mentions(
        f"mount:{at} ", "without data/ no longer match" if change == "versioning" else "type transit"
    )
    assert waiting(others) == (
        {"policy:moved", "policy:old", "role:jwt/switched"},
        {"policy:new", "role:jwt/new", f"mount:{at}-old"},
    )
    assert Mentions("still in effect", "block_user") in others
    assert "prod/*" in root.read("sys/policies/acl/moved")["policy"]
    assert (root.read("auth/jwt/role/switched")["token_policies"], root.read("auth/jwt/role/new")) == (["old"], None)
    assert f"{at}-old/" in root.read("sys/mounts")


def test_a_mount_without_the_option_version_has_version_1(service, root, at):
    for kind in ("kv", "kv-v1", "kv"):
        result = service.run(with_more(service, mounts=[{"path": at, "type": kind}])).succeeded()
        assert ({"action": "update", "id": f"mount:{at}"} in result["plan"], result["problems"]) == (False, [])


def test_the_folder_of_a_vo_waits_while_the_users_mount_is_converted(tmp_path, authority):
    with Configured.running(Cluster(tmp_path, ["one"], authority)) as service:
        service.run().succeeded()
        convert(service.client(), "secrets")
        wanted = declared(service.provider)
        wanted["vos"].pop()

        for _ in range(2):
            result = service.run(wanted, remove=["vo:vo.two"]).succeeded()
            assert ("vo:vo.two" in str(result["plan"]), "vo:vo.two" in waiting(result["problems"])[1]) == (False, True)
            assert ("Declare" in result["problems"][0], "does not exist" in str(result["notes"])) == (False, False)
            assert "Restore a backup" in result["problems"][0]


def in_conflict(service, at, **more):
    """Return a declaration whose mount `at` has another type than on the server."""
    recreate(service.client(), f"sys/mounts/{at}", "transit")
    return with_more(service, {"old": "a", "new": "b"}, mounts=[{"path": at, "type": "kv"}], **more)


DEVICE = {"role_type": "oidc", "user_claim": "sub", "allowed_redirect_uris": ["https://a.test"], "callback_mode": "device"}
CLAIMS = {"role_type": "jwt", "user_claim": "sub", "expiration_leeway": -1}
GLOB = {"bound_claims_type": "glob"}


def claims(**values):
    return {"bound_claims": values}


@pytest.mark.parametrize(
    "case",
    [
        ("jwt", CLAIMS, claims(a=["1", "2"], b=7), claims(a=["2", "3"], c="x"), claims(a=["2"], b=7, c="x")),
        ("jwt", DEVICE | GLOB, claims(sub="*@egi.eu"), claims(sub=["a@egi.eu", "b@x"]), claims(sub=["a@egi.eu"])),
        ("jwt", CLAIMS, claims(sub=["a1", "b1"]), claims(sub="a*") | GLOB, claims(sub=["a1"])),
        ("jwt", CLAIMS, claims(a="1"), claims(a=["1", "2"]), {}),
        ("jwt", JOB, {"bound_audiences": ["a", "b"]}, {"bound_audiences": ["b", "c"]}, {"bound_audiences": ["b"]}),
        ("jwt", DEVICE, {}, {"bound_audiences": ["a"]}, {}),
        ("jwt", CLAIMS, {"bound_subject": "a"}, {"bound_subject": "b"}, None),
        ("jwt", CLAIMS, claims(a="1"), claims(a=1), None),
        *(
            ("approle", {"local_secret_ids": True}, {field: old}, {field: new}, {field: kept})
            for field, old, new, kept in [
                ("token_bound_cidrs", ["192.0.2.1", "192.0.2.2"], ["192.0.2.2", "192.0.2.3"], ["192.0.2.2"]),
                ("secret_id_bound_cidrs", ["192.0.2.0/24"], ["192.0.2.7/32", "2001:db8::/32"], ["192.0.2.7/32"]),
                ("secret_id_bound_cidrs", ["192.0.2.1/32"], ["192.0.2.2/32"], ["0.0.0.0/32"]),
                ("secret_id_bound_cidrs", [], ["192.0.2.2/32"], ["192.0.2.2/32"]),
            ]
        ),
    ],
)
def test_a_role_loses_users_gains_nobody_and_is_otherwise_unchanged(service, root, at, case):
    auth, common, before, after, expected = case
    old, new = role(auth, at, **common, **before, token_policies=["old"], token_ttl="5m"), role(auth, at, **common, **after)
    new["settings"]["token_policies"] = ["new"]
    service.run(with_more(service, {"old": "a"}, roles=[old])).succeeded()
    stored, wanted = root.read(f"auth/{auth}/role/{at}"), in_conflict(service, at, roles=[new])

    first, second = (service.run(wanted).succeeded() for _ in range(2))

    assert root.read(f"auth/{auth}/role/{at}") == (None if expected is None else stored | expected)
    assert (second["changed"], "was written" in str(first["problems"])) == (False, False)
    assert f"role:{auth}/{at}" in waiting(first["problems"])[0]
    assert ("are deleted until then" in str(first["problems"])) == (expected is None)


def test_a_certificate_login_loses_a_name_and_gains_none(service, root, at):
    def method(*names):
        login = {"certificate": service.cluster.ca_file.read_text(), "allowed_common_names": list(names), "ttl": "5m"}
        return [{"path": at, "type": "cert", "objects": {"certs/web": login}}]

    service.run(with_more(service, auth=method("a.test", "b.test"))).succeeded()
    stored = root.read(f"auth/{at}/certs/web")

    result = service.run(in_conflict(service, at, auth=method("b.test", "c.test"))).succeeded()

    assert root.read(f"auth/{at}/certs/web") == stored | {"allowed_common_names": ["b.test"]}
    assert "was written" not in str(result["problems"])


def test_a_role_that_only_loses_users_does_not_wait(service, at):
    service.run(with_more(service, roles=[role("jwt", at, **CLAIMS, **claims(a=["1", "2"]))])).succeeded()

    result = service.run(in_conflict(service, at, roles=[role("jwt", at, **CLAIMS, **claims(a="1"))])).succeeded()

    assert (result["plan"], f"role:jwt/{at}" in str(result["problems"])) == (
        [{"action": "update", "id": f"role:jwt/{at}"}],
        False,
    )


def test_the_operators_login_is_tested_with_the_settings_that_stay(service, root, at):
    apply_with_carol(service, with_more(service))
    wanted, other = in_conflict(service, at), Provider()
    wanted["auth"][0] |= {
        "settings": {"jwt_validation_pubkeys": [other.public_key], "bound_issuer": ISSUER},
        "description": "b",
    }

    assert "would not work" in service.run(wanted, token=service.root, jwt=other.token(OPERATOR)).refused()
    assert waiting(remove_carol(service, wanted))[0] == {"auth:jwt", "config:jwt"}


def test_the_advice_for_the_services_own_auth_method_works(service, root):
    apply_with_carol(service, with_more(service))
    carol = service.log_in("operator", CAROL)
    recreate(root, "sys/auth/approle", "userpass")

    problems = service.run(jwt=service.operator_token).succeeded()["problems"]

    assert ("bao auth disable approle" in problems[0], problems[-1]) == (
        True,
        Mentions("Resolve the conflict", "block_user"),
    )
    root.delete("sys/auth/approle")
    service.run(jwt=service.operator_token).succeeded()
    with pytest.raises(RefusedError, match="403"):
        carol.read("auth/token/lookup-self")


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


def test_roles_of_a_replaced_ca_are_deleted_but_not_written(service, root, at):
    def declaration(**roles):
        objects = {"config/ca": {"key_type": "ed25519"}} | {f"roles/{name}": each for name, each in roles.items()}
        paths = {"signer": f"{at}/sign/new"} if "new" in roles else {}
        return with_more(service, paths, mounts=[{"path": at, "type": "ssh", "objects": objects}])

    apply_with_carol(service, declaration(admins=ADMINS, old=ADMINS))
    root.delete(f"{at}/config/ca")
    root.write(f"{at}/config/ca", {"key_type": "ed25519"})
    wanted = declaration(admins=ADMINS | {"allowed_users": ["admin"]}, new=ADMINS)

    conflict, *others = remove_carol(service, wanted)

    assert (conflict, root.names(f"{at}/roles")) == (Mentions("This CA was replaced"), ["admins"])
    assert waiting(others) == ({f"object:{at}/roles/admins"}, {f"object:{at}/roles/new", "policy:signer"})


def test_nothing_is_created_beside_a_key_whose_conflict_only_the_run_can_see(service, root, at):
    service.run(with_more(service, mounts=[{"path": at, "type": "transit"}])).succeeded()
    root.write(f"{at}/keys/a", {"type": "ed25519"})
    mount = {"path": at, "type": "transit", "objects": {"keys/a": {"type": "aes256-gcm96"}, "keys/b": {}}}

    wanted = with_more(service, {"user": f"{at}/*"}, mounts=[mount])

    conflict, *others = service.run(wanted, jwt=service.operator_token).succeeded()["problems"]

    assert (conflict, waiting(others)[1]) == (Mentions("type is ed25519"), {f"key:{at}/keys/b", "policy:user"})
    assert root.names(f"{at}/keys") == ["a"]


def test_after_a_restore_only_a_new_key_and_the_objects_of_its_mount_wait(service, root, at):
    mounts = [{"path": at, "type": "ssh", "objects": {"config/ca": {"key_type": "ed25519"}, "roles/admins": ADMINS}}]

    result = service.run(with_more(service, {"user": "a"}, mounts=mounts), after_restore=True).succeeded()

    assert result["problems"] == [Mentions(f"key:{at}/config/ca", "generate_keys"), Mentions(f"object:{at}/roles/admins")]
    assert (root.names(f"{at}/issuers"), root.names(f"{at}/roles"), result["lacks_keys"]) == ([], [], True)
    assert root.read("sys/policies/acl/user")
    assert f"key:{at}/config/ca is generated." in service.run(with_more(service, mounts=mounts)).succeeded()["notes"]


def test_a_mount_of_another_type_keeps_its_roles_and_the_record_of_its_lost_key(service, root, at):
    objects = {"config/ca": {"key_type": "ed25519"}, "roles/admins": ADMINS}
    mounts = [{"path": at, "type": "ssh", "objects": objects}]
    apply_with_carol(service, with_more(service, mounts=mounts))
    recreate(root, f"sys/mounts/{at}", "pki")
    root.write(f"{at}/roles/admins", {"allowed_domains": ["example.org"]})

    problems = remove_carol(service, with_more(service, mounts=mounts))

    assert waiting(problems)[1] == {f"key:{at}/config/ca", f"object:{at}/roles/admins"}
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

    conflict, *others = remove_carol(service, declaration(["1"]))

    expected = {f"config:{at}", f"role:{at}/other", f"group:{at}", f"policy:{at}"}
    assert set.union(*waiting(others)) == expected | (set() if kind == "oidc" else {f"role:{at}/job"})
    assert (conflict, root.read(f"auth/{at}/role/other")) == (Mentions(f"the type {kind}"), None)
    if kind == "oidc":
        assert root.read(f"auth/{at}/role/job")["bound_claims"] == {"a": ["1"]}


def test_a_fixed_field_is_a_conflict(service, root, at):
    apply_with_carol(service, with_more(service, roles=[role("approle", at, local_secret_ids=True)]))

    problems = remove_carol(service, with_more(service, roles=[role("approle", at), role("approle", "new")]))

    assert problems[0] == Mentions(f"role:approle/{at}", "local_secret_ids is True")
    assert (waiting(problems), root.read("auth/approle/role/new")) == ((set(), {"role:approle/new"}), None)
    shorter = remove_carol(service, with_more(service, roles=[role("approle", at, token_ttl="1m")]))
    assert waiting(shorter) == ({f"role:approle/{at}"}, set())


def test_a_mount_and_a_rate_limit_wait_for_a_path_that_somebody_else_has_taken(service, root, at):
    apply_with_carol(service, with_more(service))
    root.write(f"sys/mounts/{at}/theirs", {"type": "kv"})
    root.write("sys/quotas/rate-limit/theirs", {"path": "secrets/", "rate": 1000})
    mounts = [{"path": at, "type": "transit", "objects": {"keys/a": {}}}]
    wanted = with_more(service, mounts=mounts, quotas=[quota("ours", "secrets/"), quota("inside", at)])

    mount, limit, *others = remove_carol(service, wanted)

    assert (mount, limit) == (Mentions(f"while mount:{at}/theirs exists"), Mentions("quota:theirs is not in the inventory"))
    assert waiting(others)[1] == {f"key:{at}/keys/a", "quota:inside"}


@pytest.mark.parametrize("preflight", [True, False])
def test_a_mistake_in_the_inventory_refuses_the_run_and_names_the_urgent_way(service, root, preflight):
    apply_with_carol(service, with_more(service))

    message = (service.validate if preflight else service.run)(with_more(service, {"wrong": "a/*/b"})).refused()

    assert message == Mentions("Nothing was changed", "still has access", "block_user")
    assert CAROL in root.read("auth/jwt/role/operator")["bound_claims"]["sub"]
