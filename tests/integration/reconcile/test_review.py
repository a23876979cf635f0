"""What the plan of a pull request says, and what its job can do, with the lab's configuration on a real server."""

import re
import subprocess

import pytest
import yaml
from ansible.template import trust_as_template
from markdown_it import MarkdownIt

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import REVIEW
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import policies
from testkit.local.configured import OPERATOR
from testkit.local.personas import MATRIX, MEMBER, SUBJECTS, VO, running
from testkit.local.reconcile.review import JOB, as_job, declared
from testkit.paths import ROOT
from testkit.stand_ins.checkin import SERVICE_SUBJECT
from testkit.system_programs import need

pytestmark = pytest.mark.long

WRITE = "create, delete, list, read, update"


@pytest.fixture(scope="module", params=["openbao", "vault"])
def service(request, tmp_path_factory):
    review = {
        "vault_config_review_repository_id": 42,
        "vault_config_review_issuer": trust_as_template("{{ vault_config_issuer }}"),
        "vault_config_review_issuer_ca_file": trust_as_template("{{ vault_config_issuer_ca_file }}"),
    }
    with running(tmp_path_factory.mktemp("review"), request.param, **review) as service:
        yield service


def access(service, declaration):
    """Return the lines about access, without their markup and policies."""
    lines = as_job(service, declaration).succeeded()["markdown"].splitlines()
    return [line[2:].replace("`", "").replace("**", "").partition(" (policy")[0] for line in lines if "** " in line]


def test_without_a_change_the_plan_is_empty(service):
    assert as_job(service, service.declared).succeeded()["markdown"].startswith("## Logins, policies and VOs: no changes")


def test_a_new_vo_is_one_line_in_the_plan(service):
    vos = [*service.declared["vos"], {"name": "vo.new", "entitlement": "urn:new"}]
    assert access(service, service.declared | {"vos": vos}) == [
        f"entitlements = urn:new gains {WRITE} on secrets/vos/vo.new/*"
    ]


def test_members_and_a_service_account_lose_a_removed_vo(service):
    vos = [vo for vo in service.declared["vos"] if vo["name"] != VO]
    assert access(service, service.declared | {"vos": vos, "service_accounts": []}) == [
        f"entitlements = {MEMBER} loses {WRITE} on secrets/vos/{VO}/*",
        f"sub = {SERVICE_SUBJECT} loses list, read on secrets/vos/{VO}/*",
    ]


def test_plan_lists_the_role_of_a_removed_vo_only_once(service):
    declaration = service.declared | {"vos": [vo for vo in service.declared["vos"] if vo["name"] != VO]}

    plan = as_job(service, declaration | {"service_accounts": []}).succeeded()

    assert (plan["grants"], plan["markdown"].count(f"`role:jwt/{VO}`")) == ([], 1)
    assert "has secrets" not in plan["markdown"]


def test_plan_shows_an_added_address_and_ignores_reordered_ones(service):
    services = [each | {"addresses": ["192.0.2.9", *reversed(each["addresses"])]} for each in service.declared["services"]]

    plan = as_job(service, service.declared | {"services": services}).succeeded()["markdown"]

    assert {line.partition(": ")[0] for line in plan.splitlines() if "cidrs" in line} == {
        f"- `{field}_bound_cidrs` gets `192.0.2.9/32`" for field in ("secret_id", "token")
    }


def test_a_new_operator_and_a_new_client_are_named(service):
    operators = [{"name": "alice", "subject": OPERATOR}, {"name": "eve", "subject": "eve@egi.eu"}]
    changed = declared(service, vault_config_operators=operators, vault_config_portals=[{"name": "a", "client_id": "new"}])

    plan = as_job(service, changed, people={"eve@egi.eu": "eve"}).succeeded()["markdown"]

    assert re.findall("(?m)^- (.*)", plan)[0] == "`eve becomes an operator`, with the subject `eve@egi.eu`"
    assert "**gain" not in plan
    assert "`bound_claims.azp` gets `new`: " in plan


def test_other_permissions_of_a_new_operator_are_still_listed(service):
    operators = [{"name": "alice", "subject": OPERATOR}, {"name": "eve", "subject": "eve@egi.eu"}]
    changed = declared(service, vault_config_operators=operators)
    settings = {"role_type": "jwt", "user_claim": "sub", "bound_claims": {"sub": "eve@egi.eu"}}
    role = {"auth": "jwt", "name": "more", "settings": settings | {"token_policies": [f"vo-{VO}-write"]}}

    (line,) = access(service, changed | {"roles": [*changed["roles"], role]})

    assert line.startswith("sub = eve@egi.eu gains")
    assert f"secrets/vos/{VO}/*" in line


def test_the_plan_shows_that_a_rule_in_the_default_policy_applies_to_every_locker(service, tmp_path):
    rule = 'path "secrets/*" {\n  capabilities = ["read"]\n}\n'
    (tmp_path / "default.hcl").write_text((ROOT / "files/policies/default.hcl").read_text() + rule)
    plan = as_job(service, service.declared, policy_dir=str(tmp_path)).succeeded()["markdown"]
    assert "`every token and locker` **gains** `read` on `secrets/*`" in plan


def test_the_plan_shows_a_new_role_even_if_it_grants_no_new_access(service):
    settings = {
        "role_type": "jwt",
        "user_claim": "email",
        "bound_claims": {"sub": "*@egi.eu"},
        "bound_claims_type": "glob",
        "token_policies": ["personal"],
    }
    roles = [*service.declared["roles"], {"auth": "jwt", "name": "open", "settings": settings}]
    assert '"user_claim": "email"' in as_job(service, service.declared | {"roles": roles}).succeeded()["markdown"]


def test_permissions_with_and_without_approval_are_distinguished():
    template = (ROOT / "files/policies/team-read-approved.hcl").read_text()
    text = policies.fill_in("team.a", template, {"folder": "a", "ttl": "1h", "approvers": '["ben", "ada"]'}, {})
    assert policies.capabilities("team.a", text) == {("teams/data/a/* (with approval by ada or ben)", "read")}


def test_inventory_text_is_not_rendered_as_markdown(service):
    text = "`@all``<!--[x](https://evil.test)|\u202e`"
    mounts = [mount | {"description": f"evil\n\n# evil {'`' * 99}"} for mount in service.declared["mounts"]]
    vos = [*service.declared["vos"], {"name": "vo.new", "entitlement": text}]

    plan = as_job(service, service.declared | {"vos": vos, "mounts": mounts}).succeeded()["markdown"]

    parts = [each for block in MarkdownIt().parse(plan) for each in block.children or [block] if "evil" in each.content]
    assert {each.type for each in parts} == {"code_inline"}
    assert parts[0].content == "entitlements = " + text.replace("\u202e", "\\u202e")


@pytest.mark.parametrize(
    "claim",
    [{"repository_id": "43"}, {"event_name": "pull_request_target"}, {"aud": "other"}, {"iss": "https://other.test"}],
)
def test_ci_job_with_wrong_claims_cannot_log_in(service, claim):
    assert "The job's login was refused" in as_job(service, service.declared, JOB | claim).refused()


def test_the_job_reads_the_configuration_and_nothing_else(service):
    root = service.server.client()
    login = root.write(f"auth/{REVIEW}/login", {"role": REVIEW, "jwt": service.checkin.token("job", **JOB)})
    paths = [place for row in MATRIX.rows for place in (row.place(SUBJECTS), row.list_place(SUBJECTS))]
    hidden = [
        "operations/data/ledger/secrets",
        "operations/data/ledger/secrets/",
        "operations/data/ledger/migration-0",
        "auth/approle/role/backup/role-id",
        "identity/entity/id/",
    ]
    capabilities = root.write("sys/capabilities", {"token": login["auth"]["client_token"], "paths": [*paths, *hidden]})[
        "data"
    ]

    allowed = {
        path: set(rights) for path, rights in capabilities.items() if rights != ["deny"] and path != "auth/token/revoke-self"
    }
    assert set().union(*allowed.values()) <= {"read", "list", "sudo"}
    areas = (
        "sys/mounts",
        "sys/auth",
        "sys/audit",
        "sys/policies",
        "sys/quotas",
        "auth/",
        "identity/group",
        "operations/data/ledger",
    )
    assert [path for path in allowed if path in hidden or not path.startswith(areas)] == []
    with pytest.raises(RefusedError, match="403"):
        service.server.client(login["auth"]["client_token"]).read("operations/data/ledger/secrets/")
    vos = [*service.declared["vos"], {"name": "vo.new", "entitlement": "urn:new"}]
    job = {"jwt": service.checkin.token("job", **JOB), "login_role": REVIEW}
    assert "403" in service.server.run(service.declared | {"vos": vos}, **job).refused()


def test_an_auth_method_is_not_configured_without_its_client_secret(service):
    changed = declared(service, vault_config_web_client_id="other", vault_config_web_client_secret=None)
    assert "--ask-vault-pass" in service.server.run(changed, secrets_optional=True).refused()
    assert not service.server.run(service.declared, check_mode=True).succeeded()["changed"]


WORKFLOWS = [ROOT / "example/.github/workflows/review.yml", *ROOT.glob(".github/workflows/*.yml")]


def test_actionlint_accepts_the_workflows():
    subprocess.run([need("actionlint"), *WORKFLOWS], check=True)


def test_each_action_is_pinned_by_commit():
    files = [*WORKFLOWS, *ROOT.glob(".github/actions/*/action.yml")]
    used = [line.split()[-3:] for file in files for line in re.findall(r" uses: [^.].*", file.read_text())]
    assert used
    assert [each for each in used if not re.fullmatch(r"\S+@[0-9a-f]{40} # v[\d.]+", " ".join(each))] == []


def test_no_checkout_keeps_its_credentials_and_only_the_job_that_publishes_may_write_to_the_repository():
    workflows = [yaml.safe_load(file.read_text()) for file in WORKFLOWS]
    jobs = [(name, {"permissions": each["permissions"]} | job) for each in workflows for name, job in each["jobs"].items()]
    checkouts = [step for _, job in jobs for step in job["steps"] if "actions/checkout@" in step.get("uses", "")]

    assert {step.get("with", {}).get("persist-credentials") for step in checkouts} == {False}
    assert [name for name, job in jobs if job["permissions"].get("contents") == "write"] == ["publish"]
