"""A job logs in with the client alone, as docs/other-tools.md shows, with the logins of docs/runbooks/programs.md."""

import http.server
import json
import shlex
import sys

import pytest
import yaml

from testkit.local.fedcloud.user import COMMAND, User
from testkit.local.personas import MEMBER, VO
from testkit.local.recipes.shells import PRODUCTION, environment, run
from testkit.manual import Page, filled_in
from testkit.paths import ROOT
from testkit.tls_services import serving

RECIPE = Page("docs/other-tools.md").section("CI jobs")
ROLE = ("--role", "gitlab/my-project")
CLAIMS = {"aud": "https://vault.services.fedcloud.eu", "project_id": "22", "ref_protected": "true"}
PASSWORD = "of the VO"


@pytest.fixture(scope="module")
def approle(client_service):
    """Create the runbook's logins, and return the variables of its AppRole. test_other_tools.py applies them as a whole."""
    root, issuer = client_service.server.client(), client_service.checkin.issuer
    for_job, for_approle, _ = map(
        yaml.safe_load, Page("docs/runbooks/programs.md").section("Logins for jobs").blocks("yaml")
    )
    policy = (ROOT / "files/policies/vo-read.hcl").read_text().replace("${vo}", f"{VO}/ci")
    root.write("sys/policies/acl/my-project", {"policy": policy})
    root.write("sys/auth/gitlab", {"type": "jwt"})
    ca = client_service.server.cluster.ca_file.read_text()
    root.write("auth/gitlab/config", {"oidc_discovery_url": issuer, "oidc_discovery_ca_pem": ca})
    root.write("auth/gitlab/role/my-project", for_job["vault_config_roles"][0]["settings"])
    role = "auth/approle/role/my-project"
    root.write(role, for_approle["vault_config_roles"][0]["settings"] | {"secret_id_bound_cidrs": ["127.0.0.0/8"]})
    for path in ("ci/db", "not-ci"):
        root.write(f"secrets/vos/{VO}/{path}", {"password": PASSWORD})
    secret_id = root.write(f"{role}/secret-id", {})["data"]["secret_id"]
    return {"VAULT_ROLE_ID": root.read(f"{role}/role-id")["role_id"], "VAULT_SECRET_ID": secret_id}


@pytest.fixture
def job(quick_user, approle):
    """A job without any credential."""
    del quick_user.variables["OIDC_ACCESS_TOKEN"]
    return quick_user


def id_token(job, **claims):
    return {"OIDC_ACCESS_TOKEN": job.service.checkin.token("project_path:my/project", **CLAIMS | claims)}


def run_pipeline(job: User, credentials, *, omit=""):
    """Run the job of the page. Its program prints its environment."""
    deploy = yaml.safe_load(RECIPE.block("id_tokens", {PRODUCTION: job.variables["VAULT_ADDR"]}))["deploy"]
    assert deploy["id_tokens"] == {"OIDC_ACCESS_TOKEN": {"aud": CLAIMS["aud"]}}
    (job.home / "deploy").write_text("#!/bin/sh\nexec env\n")
    (job.home / "deploy").chmod(0o755)
    variables = job.variables | environment(job.home, fedcloud=f'exec {shlex.join(COMMAND)} "$@"') | deploy["variables"]
    script = filled_in("\n".join(deploy["script"]), {omit: ""} if omit else {})
    return run(script, job.home, variables | credentials)


@pytest.mark.parametrize("method", ["gitlab", "approle"])
def test_the_program_of_a_job_gets_its_secret_and_no_credential(job, approle, method):
    credentials = id_token(job) if method == "gitlab" else approle

    with job.audited() as requests:
        result = run_pipeline(job, credentials, omit="" if method == "gitlab" else " ".join(ROLE))

    assert (result.returncode, result.stderr, f"DB_PASSWORD={PASSWORD}\n" in result.stdout) == (0, "", True)
    assert [path for _, path in requests] == [f"auth/{method}/login", f"secrets/vos/{VO}/ci/db", "auth/token/revoke-self"]
    seen = result.stdout + "".join(file.read_text() for file in job.home.rglob("*") if file.is_file())
    assert [name for name, value in credentials.items() if value in seen] == []


@pytest.mark.parametrize("method", ["gitlab", "approle"])
def test_a_reference_names_the_vo_of_a_job(user, approle, method):
    del user.variables["OIDC_ACCESS_TOKEN"]
    options, credentials = (ROLE, id_token(user)) if method == "gitlab" else ((), approle)
    (user.home / "app.env").write_text(f"DB=vo://{VO}/ci/db:password\n")

    files = ("--file", "SHORT=ci/db:password", "--file", f"FULL=vo://{VO}/ci/db:password")
    command = ("sh", "-c", 'echo "$DB"; cat "$SHORT" "$FULL"')

    assert (
        user.runs("run", *options, "--env-file", "app.env", *files, "--", *command, **credentials)
        == f"{PASSWORD}\n{PASSWORD * 2}"
    )


def test_an_approle_does_not_turn_a_users_short_form_into_the_folder_of_a_vo(job, approle, started):
    job.caches_login()
    result = job.tries("run", f"A=vo://{VO}/ci/db:password", "B=ci/db:password", "--", "true", **approle)
    assert ("two users" in result.stderr, started) == (True, [])


@pytest.mark.parametrize("status", [200, 503])
def test_an_html_page_in_place_of_the_keys_of_the_ci_system_is_not_shown(job, status):
    class Keys(http.server.BaseHTTPRequestHandler):
        is_down = False

        def do_GET(self):
            self.send_response(status if self.is_down else 200)
            self.end_headers()
            page = "<!DOCTYPE html>" + "<p>Dear audience, we will be back soon.</p>" * 80
            self.wfile.write((page if self.is_down else json.dumps(job.service.checkin.answer("/certs", "", ""))).encode())

    root, method = job.service.server.client(), f"ci{status}"
    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Keys)) as server:
        root.write(f"sys/auth/{method}", {"type": "jwt"})
        root.write(f"auth/{method}/config", {"jwks_url": f"http://127.0.0.1:{server.server_port}"})
        root.write(f"auth/{method}/role/job", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": CLAIMS["aud"]})
        Keys.is_down = True
        error = job.tries("list", "--vo", VO, "--role", f"{method}/job", **id_token(job)).stderr

    assert ("from the CI system" in error, "<p>" in error, "--role" in error) == (True, False, False), error


@pytest.mark.parametrize(
    ("claims", "expected"),
    [
        ({"project_id": "23"}, "does not accept this job"),
        ({"ref_protected": "false"}, "does not accept this job"),
        ({"aud": "https://other.test"}, "with the audience"),
        ({"iat": 1_700_000_000, "exp": 1_700_000_300}, "ID token has expired"),
    ],
)
def test_another_job_does_not_start_and_uses_no_other_login(job, approle, claims, expected):
    job.caches_login(VO, [MEMBER])
    result = run_pipeline(job, approle | id_token(job, **claims))
    assert (result.returncode, result.stdout, expected in result.stderr) == (1, "", True), result.stderr


def test_a_job_delivers_a_secret_to_a_vm(job, approle):
    program = f'exec {sys.executable} {ROOT}/files/delivery/secrets-for-vm "$@"'
    variables, command = job.variables | environment(job.home, **{"secrets-for-vm": program}), RECIPE.block("user-data")
    for line, credentials in ((command, id_token(job)), (filled_in(command, {" ".join(ROLE): ""}), approle)):
        (job.home / "user-data").unlink(missing_ok=True)
        assert run(line, job.home, variables | credentials).returncode == 0
        assert f'"db": "secrets/vos/{VO}/ci/db"' in (job.home / "user-data").read_text()
    assert '"token"' in job.runs("secrets-for-vm", *ROLE, f"secrets/vos/{VO}/ci/db", **id_token(job))


@pytest.mark.parametrize("unit", ["backup.timer", "app.socket", "multi-user.target"])
def test_only_a_service_gets_the_secrets_of_a_vm(job, unit):
    result = job.tries("secrets-for-vm", "ci/db", "--service", unit)
    assert (result.code, "only a service" in result.stderr) == (2, True)


def test_a_user_delivers_with_the_vo_option_and_never_from_a_locker(job):
    job.caches_login(VO, [MEMBER])
    job.store("ci/db", {"password": "personal"})
    assert f'"db": "secrets/vos/{VO}/ci/db"' in job.runs("secrets-for-vm", "--vo", VO, "ci/db")
    assert job.tries("secrets-for-vm", "--vo", VO, "ci/db", **job.locker()).code == 2


@pytest.mark.parametrize("line", ["get not-ci", "put ci/db password=new", "delete ci/db", "list"])
def test_a_job_has_only_the_permissions_of_its_role(job, approle, line):
    for options, credentials in ((ROLE, id_token(job)), ((), approle)):
        result = job.tries(*line.split(), "--vo", VO, *options, **credentials)
        assert (result.code, result.out, "permission denied" in result.stderr) == (1, b"", True), result.stderr


@pytest.mark.parametrize("command", ["get ci/db", "secrets-for-vm ci/db"])
@pytest.mark.parametrize(
    ("options", "token", "expected"),
    [
        *((f"--vo {VO} --role '{role}'", None, "METHOD/ROLE") for role in ("", "gitlab/", "/my-project", "a", "../a/b")),
        ("--role gitlab/my-project", None, "needs --vo"),
        ("--role gitlab/my-project --vo ''", None, "name of a VO"),
        (f"--role gitlab/my-project --vo {VO} --oidc-agent-account egi", None, "either --role or --oidc-agent-account"),
        (f"--role gitlab/my-project --vo {VO}", {}, "is not set"),
        (f"--role gitlab/my-project --vo {VO}", {"OIDC_ACCESS_TOKEN": ""}, "is empty"),
        (f"--role gitlab/my-project --vo {VO}", {"OIDC_ACCESS_TOKEN": "glpat-horse"}, "not a JWT"),
    ],
)
def test_a_mistake_with_role_sends_nothing_and_selects_no_other_login(job, command, options, token, expected):
    job.caches_login(VO, [MEMBER])
    with job.audited() as requests:
        result = job.tries(*shlex.split(f"{command} {options}"), **(id_token(job) if token is None else token))
    assert (bool(result.code), expected in result.stderr, "horse" in result.stderr, requests) == (True, True, False, [])


@pytest.mark.parametrize("role", ["gitlab/other", "other/my-project"])
def test_an_unknown_role_or_method_names_the_option(job, role):
    assert "Check --role" in job.tries("list", "--vo", VO, "--role", role, **id_token(job)).stderr


def test_an_approle_ranks_last_and_role_first(job, approle):
    def identity(*options, **variables):
        return json.loads(job.runs("whoami", "ci", "--vo", VO, "-f", "json", *options, **approle, **variables))

    as_approle = identity(**id_token(job))
    assert (as_approle["credential"], as_approle["subject"]) == ("the AppRole in VAULT_ROLE_ID", None)
    assert as_approle["access"] == {"read": True, "write": False}
    token = {"VAULT_TOKEN": job.service.device(job.subject, VO, [MEMBER])}
    assert identity(**token)["subject"] == job.subject
    job.caches_login(VO, [MEMBER])
    as_user = identity()
    assert (as_user["subject"], as_user["ignored"]) == (
        job.subject,
        [{"credential": as_approle["credential"], "subject": None}],
    )
    assert identity(*ROLE, **token, **id_token(job))["credential"] == "the token in OIDC_ACCESS_TOKEN"


@pytest.mark.parametrize("case", ["no VO", "locker", "expired login", "empty token", "empty secret ID", "other service"])
def test_an_approle_is_not_sent(job, approle, case):
    line, expected = f"list ci --vo {VO}", "is empty"
    job.variables |= approle
    if case == "no VO":
        line, expected = "list ci", "needs --vo"
    elif case == "locker":
        line, expected = "locker create", "No login found"
    elif case == "expired login":
        job.caches_login(VO, [MEMBER], until=0)
        expected = "expired"
    elif case == "other service":
        job.variables |= {"FEDCLOUD_VAULT_ENDPOINT": job.variables["VAULT_ADDR"], "VAULT_ADDR": "https://localhost:1"}
        expected = "only to the service in VAULT_ADDR"
    else:
        job.variables["VAULT_TOKEN" if case == "empty token" else "VAULT_SECRET_ID"] = ""
    with job.audited() as requests:
        result = job.tries(*line.split())
    assert (bool(result.code), expected in result.stderr, requests) == (True, True, []), result.stderr


def test_a_wrong_secret_id_is_not_shown(job, approle):
    result = job.tries("list", "ci", "--vo", VO, **approle | {"VAULT_SECRET_ID": "horse"})
    assert (result.code, "new secret ID" in result.stderr, "horse" in result.stderr) == (1, True, False)


def test_a_personal_secret_is_not_copied_with_the_login_of_a_job(job, approle):
    job.caches_login()
    result = job.tries("copy", "ci/db", "db", "--from-vo", VO, **approle)
    assert (result.code, "two users" in result.stderr, job.stored("db")) == (1, True, None)


def test_a_job_resolves_references_to_its_vo_but_none_to_a_personal_folder(job):
    (job.home / "vo.env").write_text(f"A=vo://{VO}/ci/db:password\n")
    (job.home / "own.env").write_text(f"A=vo://{VO}/ci/db:password\nB=secret://db:password\n")
    process = User(job.service, job.home, job.subject)  # `run` replaces its process
    results = [
        process.tries("run", *ROLE, "--env-file", file, "--", "printenv", "A", **id_token(job))
        for file in ("vo.env", "own.env")
    ]
    assert [(each.code, each.out.decode()) for each in results] == [(0, f"{PASSWORD}\n"), (2, "")], results
