"""A declaration that an earlier release has accepted is refused, but delays no revocation if the server has it."""

import shutil

import pytest

from testkit.local.configured import Configured, declared
from testkit.local.reconcile.declarations import role
from testkit.local.servers import Cluster
from testkit.paths import ROOT

HEREDOC = 'path "a" {\n  capabilities = ["read"]\n  comment = <<EOT\ntext\nEOT\n}\n'


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    directory = tmp_path_factory.mktemp("refusals")
    cluster = Cluster(directory, ["one"], authority)
    folder = shutil.copytree(ROOT / "files/policies", directory / "policies")
    (folder / "own.hcl").write_text(HEREDOC)
    with Configured.running(cluster, folder) as started:
        yield started


def with_more(service, **more):
    base = declared(service.provider)
    return base | {kind: [*base[kind], *objects] for kind, objects in more.items()}


@pytest.fixture
def root(service):
    """A client of a server that has the AppRole `leaked`, which the tests no longer declare."""
    service.run(with_more(service, roles=[role("approle", "leaked")]), remove=["auth:cert"]).succeeded()
    return service.client()


OWN = [{"name": "own", "file": "own.hcl"}]


@pytest.mark.parametrize("check_mode", [True, False])
@pytest.mark.parametrize("stored", [None, 'path "a" { capabilities = ["read"] }'])
def test_a_refused_policy_is_not_written_and_nothing_changes(service, root, stored, check_mode):
    root.write("sys/policies/acl/own", {"policy": stored}) if stored else root.delete("sys/policies/acl/own")

    message = service.run(with_more(service, policies=OWN), check_mode=check_mode).refused()

    assert "Policy own has a heredoc (<<) at line 3" in message
    assert root.read("auth/approle/role/leaked")


def test_a_refused_policy_that_the_server_has_does_not_delay_a_revocation(service, root):
    root.write("sys/policies/acl/own", {"policy": HEREDOC})
    wanted = with_more(service, policies=OWN)

    service.validate(wanted).succeeded()
    plan = service.plan(wanted).succeeded()
    result = service.run(wanted).succeeded()

    assert "A run fails at its end: Policy own has a heredoc" in plan["markdown"]
    assert (root.read("auth/approle/role/leaked"), bool(result["owed_backup"])) == (None, True)
    assert [each.partition(" (")[0] for each in result["problems"]] == ["Policy own has a heredoc"]


def test_the_validation_of_an_inventory_finds_a_refused_policy_without_a_server(service):
    assert "has a heredoc" in service.validate(with_more(service, policies=OWN), strict=True).refused()


def test_a_template_in_a_comment_hides_no_rule_from_a_plan(service, root):
    hidden = '/* {{identity.entity.aliases. */ # .name}}\npath "hidden" { capabilities = ["read"] } # */\n'
    (service.policy_dir / "odd.hcl").write_text(hidden + 'path "a" { capabilities = ["read"] }')
    more = {"policies": [{"name": "odd", "file": "odd.hcl"}], "roles": [role("approle", "odd", token_policies=["odd"])]}

    plan = service.plan(with_more(service, **more)).succeeded()

    assert "`hidden`" in plan["markdown"]


def test_a_lasting_login_with_a_policy_of_operators_is_refused_unless_the_server_has_it(service, root):
    settings = {"certificate": service.cluster.ca_file.read_text().strip(), "allowed_names": ["a"]}
    settings |= {"token_policies": ["configurator"], "token_period": "1h"}
    method = {"path": "cert", "type": "cert", "objects": {"certs/robot": settings}}

    assert "Remove token_period" in service.run(with_more(service, auth=[method])).refused()
    assert (root.read("auth/approle/role/leaked") is not None, "cert/" in root.read("sys/auth")) == (True, False)

    root.write("sys/auth/cert", {"type": "cert"})
    root.write("auth/cert/certs/robot", settings)
    (problem,) = service.run(with_more(service, auth=[method])).succeeded()["problems"]

    assert ("Remove token_period" in problem, root.read("auth/approle/role/leaked")) == (True, None)


def test_new_generated_rules_do_not_count_as_a_change_of_a_refused_policy(service, root):
    root.write("sys/policies/acl/egi-secrets-review", {"policy": HEREDOC})
    policies = [{"name": "egi-secrets-review", "file": "own.hcl"}]
    mounts = [{"path": "transit", "type": "transit", "objects": {"keys/app": {}}}]

    (problem,) = service.run(with_more(service, policies=policies, mounts=mounts)).succeeded()["problems"]

    assert ("has a heredoc" in problem, root.read("auth/approle/role/leaked")) == (True, None)


ARCHIVE = {"path": "archive", "type": "kv-v2"}
RULES = [{"name": "rules", "file": "rules.hcl"}]


def write_rule(service, path):
    text = f'path "{path}" {{ capabilities = ["deny"] }}\n'
    (service.policy_dir / "rules.hcl").write_text(text)
    return text


@pytest.mark.parametrize(
    ("path", "advice"),
    [
        ("secrets/team-+/*", "only a whole part"),
        ("secrets/+.example.org/a", "only a whole part"),
        ("archive/admin", "archive/data/admin"),
        ("/archive/admin*", "archive/data/admin*"),
        ("archive/config/db", "archive/data/config/db"),
        ("archive/{{identity.entity.id}}/*", "archive/data/{{identity.entity.id}}/*"),
    ],
)
def test_a_rule_that_cannot_match_is_refused_unless_the_server_has_it(service, root, path, advice):
    service.run(with_more(service, mounts=[ARCHIVE], roles=[role("approle", "leaked")])).succeeded()
    text, wanted = write_rule(service, path), with_more(service, mounts=[ARCHIVE], policies=RULES)

    assert advice in service.run(wanted).refused()

    root.write("sys/policies/acl/rules", {"policy": text})
    (problem,) = service.run(wanted).succeeded()["problems"]
    assert (advice in problem, root.read("auth/approle/role/leaked")) == (True, None)


@pytest.mark.parametrize(
    "path",
    [
        *("secrets/+/a", "secrets/c++/*", "secrets/users/ada+ci@egi.eu/*", "secrets/admin", "archives/admin"),
        *("archive/*", "archive/", "archive/+/admin", "archive/de*", "archive/config", "archive/detailed-metadata/*"),
    ],
)
def test_a_rule_that_can_match_is_accepted(service, path):
    write_rule(service, path)
    service.validate(with_more(service, mounts=[ARCHIVE], policies=RULES), strict=True).succeeded()


@pytest.mark.parametrize(
    "bound", [{"bound_claims": {"ref": ["main", "release-*"]}}, {"bound_subject": "repo:egi/*"}], ids=["claim", "subject"]
)
def test_a_pattern_in_a_claim_needs_glob(service, root, bound):
    settings = {"role_type": "jwt", "user_claim": "sub", **bound}
    wanted = with_more(service, roles=[role("jwt", "job", **settings)])

    assert "bound_claims_type: glob" in service.run(wanted).refused()

    root.write("auth/jwt/role/job", settings)
    (problem,) = service.run(wanted).succeeded()["problems"]
    assert ("bound_claims_type: glob" in problem, root.read("auth/approle/role/leaked")) == (True, None)

    patterns = {"bound_claims": {"ref": "release-*", "sub": "repo:egi/*"}, "bound_claims_type": "glob"}
    working = role("jwt", "job", role_type="jwt", user_claim="sub", **patterns)
    assert service.run(with_more(service, roles=[working])).succeeded()["problems"] == []
    assert service.log_in("job", "repo:egi/app", ref="release-1").read("auth/token/lookup-self")


def test_a_vo_with_writers_must_say_what_its_members_may_do(service, root):
    def with_vo(**more):
        return with_more(service, vos=[{"name": "vo.new", "entitlement": "urn:new", "writers": ["urn:writer"], **more}])

    assert "Add `members: read`" in service.run(with_vo()).refused()
    assert "Add `members: read`" in service.validate(with_vo(), strict=True).refused()
    assert service.run(with_vo(members="read")).succeeded()["problems"] == []
    assert "Add `members: read`" in service.run(with_vo()).refused()
    assert service.run(with_vo(members="write")).succeeded()["problems"] == []

    fewer = with_vo()
    fewer["roles"].pop()
    (problem,) = service.run(fewer).succeeded()["problems"]
    assert ("all its members can write" in problem, root.read("auth/approle/role/backup")) == (True, None)


def test_a_huge_name_is_not_printed(service):
    message = service.validate(with_more(service, vos=[{"name": "a" * 5_000_000, "entitlement": "urn:a"}])).refused()
    assert (len(message) < 1000, "at most 200" in message) == (True, True)


@pytest.mark.parametrize(
    "text", ['path "a' + '\\"' * 200_000, 'path "' + "$${" * 150_000 + '" {}', "\n" * 400_000 + "a"], ids=len
)
def test_a_broken_policy_is_refused_in_linear_time(service, text):
    """With a quadratic search, each of these takes from many minutes to hours."""
    (service.policy_dir / "broken.hcl").write_text(text)
    wanted = with_more(service, policies=[{"name": "broken", "file": "broken.hcl"}])
    assert "Policy broken" in service.validate(wanted).refused()


def test_a_plan_shows_a_removed_deny_rule_as_a_gain_and_a_new_one_as_a_loss(service, root):
    wanted = with_more(service, policies=RULES, roles=[role("approle", "app", token_policies=["rules"])])
    write_rule(service, "secrets/old")
    service.run(wanted).succeeded()
    write_rule(service, "secrets/new")

    plan = service.plan(wanted).succeeded()["markdown"]

    assert "**gains** what other rules allow on `secrets/old` (removed deny rule in policy `rules`)" in plan
    assert "**loses** what other rules allow on `secrets/new` (new deny rule in policy `rules`)" in plan
