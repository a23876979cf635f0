"""Changes of operators' own declarations: each is refused before any change, or is complete after one run."""

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError, ReconcileError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import review
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.declare import read
from testkit.local.reconcile.declarations import JOB, policy, quota, role, running
from testkit.messages import Mentions

TOO_LONG = {"token_period": "900h", "token_ttl": "1h"}  # only the server knows its limit


@pytest.fixture(scope="module")
def shared(tmp_path_factory, authority):
    with running(tmp_path_factory.mktemp("declarations"), authority) as service:
        yield service


@pytest.fixture
def service(shared):
    shared.run()
    return shared


def refusal(service, **more):
    """Return the message with which both a plan and a run refuse a declaration, and require that nothing is written."""
    messages = set()
    for check_mode in (True, False):
        with pytest.raises(DeclarationError) as error:
            service.run(check_mode=check_mode, **more, policies=[policy("witness")])
        messages.add(str(error.value))
    assert "witness" not in service.root.names("sys/policies/acl")
    (message,) = messages
    return message


def test_a_role_that_was_made_with_older_names_has_no_drift(service):
    service.root.write("auth/ci/role/job", {**JOB, "policies": ["app"], "ttl": "10m", "bound_cidrs": ["127.0.0.1"]})
    declared = role("ci", "job", **JOB, token_policies=["app"], token_ttl=600, token_bound_cidrs=["127.0.0.1/32"])

    assert service.run(roles=[declared]).plan.steps == []
    assert service.log_in("ci", "job")["policies"] == ["app", "default"]


@pytest.mark.parametrize(
    ("before", "after", "claims"),
    [
        ({}, {"fork": False}, {"fork": True}),
        ({"a": True}, {"a": "true"}, {"a": True}),
        ({"a": "a,b"}, {"a": ["a", "b"]}, {"a": "a,b"}),
    ],
)
def test_a_changed_claim_is_written_and_shown(service, before, after, claims):
    service.converge(roles=[role("ci", "job", **JOB, bound_claims=before)])
    service.log_in("ci", "job", **claims)

    changed = [role("ci", "job", **JOB, bound_claims=after)]
    plan = service.converge(roles=changed).plan

    with pytest.raises(RefusedError, match="claim"):
        service.log_in("ci", "job", **claims)
    declaration = read(service.declared(roles=changed), service.configured.policy_dir, ())
    assert f"`bound_claims.{next(iter(after))}` changes from" in review.markdown(declaration, plan, [], [], {})


def test_a_failed_write_holds_back_no_revocation_and_deletes_no_data(service):
    kept = role("ci", "job", **JOB, token_policies=["old"])
    groups = [{"name": "gone", "auth": "ci", "alias": "gone", "policies": ["unused"]}]
    service.converge(
        roles=[kept, role("ci", "gone", **JOB)],
        groups=groups,
        policies=[policy("old"), policy("unused"), policy("narrowed")],
        mounts=[{"path": "data", "type": "kv"}],
        quotas=[quota("limit", "m")],
    )
    after = {"policies": [policy("narrowed", "b")], "remove": ("mount:data",)}

    with pytest.raises(ReconcileError) as error:
        service.run(roles=[role("ci", "job", **JOB, **TOO_LONG)], **after)

    assert str(error.value) == Mentions("role:ci/job", "HTTP 400")
    assert str(error.value) == Mentions("still in effect: remove policy:old.")
    assert "wait: mount:data, quota:limit" in str(error.value)
    assert (service.root.names("auth/ci/role"), service.root.names("identity/group/name")) == (["job"], [])
    assert set(service.root.names("sys/policies/acl")) & {"old", "unused"} == {"old"}
    assert "vos/b/" in service.root.read("sys/policies/acl/narrowed")["policy"]
    assert service.root.read("sys/quotas/rate-limit/limit")
    assert "data/" in service.root.read("sys/mounts")
    done = service.converge(roles=[role("ci", "job", **JOB)], **after).plan
    assert set(map(str, done.removed)) == {"quota:limit", "policy:old", "mount:data"}


def test_no_role_is_written_for_settings_that_were_refused(service):
    """The role is meant for another issuer, so it must not accept the tokens of the old one."""
    method = {"path": "moving", "type": "jwt", "settings": service.keys}
    service.converge(auth=[method], roles=[role("moving", "gone", **JOB)])

    with pytest.raises(ReconcileError, match="wait: role:moving/new"):
        service.run(
            auth=[method | {"settings": {"jwt_validation_pubkeys": ["no key"]}}], roles=[role("moving", "new", **JOB)]
        )

    assert service.root.names("auth/moving/role") == []


def test_an_auth_method_that_cannot_be_created_holds_back_no_revocation(service):
    service.converge(roles=[role("ci", "gone", **JOB)])
    group = {"name": "new", "auth": "odd", "alias": "new", "policies": []}

    with pytest.raises(ReconcileError, match="auth:odd"):
        service.run(
            auth=[{"path": "odd", "type": "unknown", "tune": {"plugin_version": "v1.0.0"}}],
            roles=[role("odd", "new", a="b")],
            groups=[group],
        )

    assert service.root.names("auth/ci/role") == []


def kubernetes(authority, path, secret=None, **more):
    settings = {"kubernetes_host": "https://pods.test", "kubernetes_ca_cert": authority.ca_file.read_text(), **more}
    secrets = {"token_reviewer_jwt": secret} if secret else {}
    return {
        "path": path,
        "type": "kubernetes",
        "settings": settings | {"disable_local_ca_jwt": True},
        "secret_settings": secrets,
    }


POD = {"bound_service_account_names": ["a"], "bound_service_account_namespaces": ["a"]}


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ({"token_policies": "app", "token_ttl": "5m"}, {}, ([], 0)),
        ({"policies": "app", "ttl": "5m"}, {}, ([], 0)),
        ({"policies": "app", "ttl": "5m"}, {"policies": "app"}, (["app"], 0)),
        ({"token_policies": "app", "token_ttl": "1h"}, {"policies": [], "ttl": "5m"}, ([], 300)),
        ({"token_policies": "app", "token_num_uses": 3}, {"policies": "app", "ttl": "5m"}, (["app"], 300)),
        ({"policies": "app", "ttl": "5m"}, {"token_ttl": "1h"}, ([], 3600)),
    ],
)
def test_token_fields_of_other_auth_types_are_reset(service, authority, before, after, expected):
    for settings in (before, after):
        result = service.converge(auth=[kubernetes(authority, "pods")], roles=[role("pods", "job", **POD, **settings)])

    found = service.root.read("auth/pods/role/job")
    assert (found["token_policies"], found["token_ttl"], found["token_num_uses"]) == (*expected, 0)
    assert "role:pods/job" not in str(result.problems)


@pytest.mark.long
def test_token_fields_are_reset_when_all_settings_are_removed(tmp_path, authority):
    settings = {"settings": {"host": "127.0.0.1", "token_policies": ["app"]}, "secret_settings": {"secret": "for this test"}}
    with running(tmp_path, authority, "vault") as service:  # no auth type of OpenBao has token fields in its settings
        for more in (settings, {}):
            service.converge(auth=[{"path": "dial", "type": "radius", **more}])
        found = service.root.read("auth/dial/config")
    assert (found["host"], found["token_policies"]) == ("127.0.0.1", [])


def test_a_field_that_cannot_be_reset_is_named_and_is_a_problem_if_it_admits_logins(service, authority):
    selector = "bound_service_account_namespace_selector"
    wide = role("pods", "job", **POD, **{selector: '{"matchLabels": {"a": "b"}}'})
    service.converge(auth=[kubernetes(authority, "pods")], roles=[wide])

    bare = {"auth": [{"path": "pods", "type": "kubernetes"}], "roles": [role("pods", "job", **POD)]}
    for result in (service.converge(**bare), service.run(check_mode=True, **bare)):
        assert Mentions("config:pods", "kubernetes_host") in result.notes
        assert Mentions("role:pods/job", selector) in result.problems
    cleared = service.converge(**bare | {"roles": [role("pods", "job", **POD, **{selector: ""})]})
    assert (selector in str(cleared.problems), service.root.read("auth/pods/role/job")[selector]) == (False, "")


@pytest.mark.parametrize(
    ("auth_type", "login", "is_open"),
    [("userpass", "users/ada", True), ("approle", "role/manual", True), ("approle", "", False)],
)
def test_an_undeclared_auth_method_is_a_problem_while_it_admits_logins(service, auth_type, login, is_open):
    method = [{"path": "former", "type": auth_type}]
    service.converge(auth=method, roles=[role("former", "ours", token_ttl="1m")] * (auth_type == "approle"))
    if login:
        service.root.write(f"auth/former/{login}", {"password": "for this test"})

    for result in (service.run(check_mode=True), service.run(), service.run()):
        assert (Mentions("auth:former", "vault_config_remove") in result.problems) == is_open
    for result in (service.run(auth=method), service.run(remove=("auth:former",))):
        assert "auth:former" not in str(result.problems)


def test_the_settings_of_a_jwt_method_are_reset_only_if_the_ledger_lists_them(service):
    methods = [{"path": path, "type": "jwt"} for path in ("ours", "theirs")]
    roles = [role(each["path"], "job", **JOB) for each in methods]
    service.converge(auth=[methods[0] | {"settings": service.keys}, methods[1]], roles=roles)
    service.root.write("auth/theirs/config", service.keys)
    service.log_in("ours", "job")

    assert set(map(str, service.converge(auth=methods, roles=roles).plan.removed)) == {"config:ours"}

    service.log_in("theirs", "job")
    with pytest.raises(RefusedError, match="signature"):
        service.log_in("ours", "job")


def test_a_secret_that_was_dropped_is_written_when_it_is_declared_again(service, authority):
    service.converge(auth=[kubernetes(authority, "again", "made for this test")])
    service.converge(auth=[kubernetes(authority, "again", issuer="other")])

    plan = service.converge(auth=[kubernetes(authority, "again", "made for this test", issuer="other")]).plan

    assert [list(step.after) for step in plan.steps] == [["token_reviewer_jwt"]]


def test_a_field_that_does_not_take_its_value_is_a_problem(service, authority):
    problems = service.run(auth=[kubernetes(authority, "hiding", token_reviewer_jwt="never returned")]).problems

    assert Mentions("config:hiding", "token_reviewer_jwt") in problems
    assert "never returned" not in str(problems)


@pytest.mark.parametrize(
    "after",
    [
        [quota("renamed", "m"), quota("two", "auth/apps", role="a")],
        [quota("one", "auth/apps", role="a"), quota("two", "m")],
        [quota("one", "auth/ci"), quota("two", "m"), quota("new", "auth/apps", role="a")],
    ],
    ids=["renamed", "exchanged", "shifted"],
)
def test_rate_limits_take_each_others_paths(service, after):
    service.converge(quotas=[quota("one", "m"), quota("two", "auth/apps", role="a")])
    service.converge(quotas=after)
    assert set(service.root.names("sys/quotas/rate-limit")) == {each["name"] for each in after}


def test_a_rate_limit_that_the_server_cannot_have_is_refused(service):
    assert refusal(service, quotas=[quota("typo", "mm/")]) == Mentions("quota:typo", "its path mm is in no mount")


@pytest.mark.parametrize("after", [{"renamed": "1", "two": "2"}, {"one": "2", "two": "1"}], ids=["renamed", "exchanged"])
def test_approles_take_each_others_role_ids(service, after):
    for ids in ({"one": "1", "two": "2"}, after):
        result = service.converge(roles=[role("apps", name, role_id=f"id-{each}") for name, each in ids.items()])
    for name, each in after.items():
        assert service.root.read(f"auth/apps/role/{name}/role-id") == {"role_id": f"id-{each}"}
    assert "id-1" not in str([step.after for step in result.plan.steps])


def test_a_field_that_cannot_change_is_reported_and_does_not_block_other_changes(service):
    service.converge(roles=[role("apps", "job", local_secret_ids=True)])
    service.converge(roles=[role("apps", "job", local_secret_ids=True, token_ttl="1m")])
    assert "local_secret_ids is True, and cannot be changed" in service.run(roles=[role("apps", "job")]).problems[0]


def test_a_misspelt_field_of_a_new_auth_method_is_refused_before_the_method_is_created(service):
    message = refusal(service, auth=[{"path": "new", "type": "oidc"}], roles=[role("new", "job", **JOB, token_tll="1h")])
    assert "Did you mean token_ttl?" in message
    assert "new/" not in service.root.read("sys/auth")


def test_a_mount_inside_a_removed_one_is_refused_with_the_steps(service):
    service.converge(mounts=[{"path": "outer", "type": "kv"}])
    message = refusal(service, mounts=[{"path": "outer/a", "type": "kv"}], remove=("mount:outer",))
    assert "first only add mount:outer to vault_config_remove, then declare mount:outer/a" in message


def test_the_conversion_of_a_mount_is_announced_and_cannot_be_reverted(service):
    service.converge(mounts=[{"path": "versions", "type": "kv"}])
    converted = [{"path": "versions", "type": "kv-v2"}, {"path": "fresh", "type": "kv-v2"}]

    for result in (service.run(mounts=converted, check_mode=True), service.converge(mounts=converted)):
        assert list(map(str, result.plan.upgraded)) == ["mount:versions"]
        assert "WARNING: mount:versions is converted to KV version 2" in " ".join(result.notes)

    assert service.root.read("sys/mounts")["fresh/"]["options"] == {"version": "2"}
    assert "cannot be downgraded" in service.run(mounts=[{"path": "versions", "type": "kv-v1"}]).problems[0]


@pytest.mark.parametrize(
    "more", [{"auth": [{"path": "staff", "type": "ldap"}]}, {"mounts": [{"path": "cloud", "type": "aws"}]}]
)
def test_a_type_that_the_server_lacks_is_refused(service, more):
    assert "OpenBao does not have the type" in refusal(service, **more)
