"""The examples of docs/engines.md and their permissions, with the lab's configuration."""

import ssl
import stat
import subprocess

import pytest
import yaml
from ansible.template import trust_as_template

from testkit.access_matrix import read_matrix
from testkit.local.configured import OPERATOR
from testkit.local.personas import CAPABILITY_LETTERS, MATRIX, running
from testkit.local.recipes.shells import environment, output_of, run
from testkit.local.reconcile.review import JOB, as_job, declared
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.stand_ins.checkin import CLIENT
from testkit.system_programs import need

pytestmark = pytest.mark.long

PAGE = Page("docs/engines.md")
ENGINES = read_matrix(ROOT / "files/engines-access-matrix.yml")
PRODUCTION = "https://vault.services.fedcloud.eu:8200"


def variables(block):
    def trusted(value):
        if isinstance(value, dict):
            return {key: trusted(each) for key, each in value.items()}
        if isinstance(value, list):
            return list(map(trusted, value))
        return trust_as_template(value) if isinstance(value, str) else value

    return trusted(yaml.safe_load(block))


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    review = {
        "vault_config_review_repository_id": 42,
        "vault_config_review_issuer": trust_as_template("{{ vault_config_issuer }}"),
        "vault_config_review_issuer_ca_file": trust_as_template("{{ vault_config_issuer_ca_file }}"),
    }
    with running(tmp_path_factory.mktemp("engines"), **review) as service:
        yield service


@pytest.fixture(scope="module")
def plan(service):
    """Apply the first two examples as an operator, and return the plan that the pull request had."""
    mounts = variables(PAGE.block("path: transit", {PRODUCTION: service.environment["VAULT_ADDR"]}))
    logins = variables(PAGE.block("certs/my-project", {"inventory_dir ~ '/clients-ca.pem'": "vault_config_issuer_ca_file"}))
    declaration = declared(service, **mounts, **logins)
    markdown = as_job(service, declaration).succeeded()["markdown"]
    service.server.run(declaration, jwt=service.checkin.token(OPERATOR)).succeeded()
    assert as_job(service, declaration).succeeded()["plan"] == []
    return markdown


def test_the_plan_shows_who_can_log_in_with_a_certificate(plan):
    (line,) = [each for each in plan.partition("### Objects")[0].splitlines() if "my-project" in each]

    assert "allowed_common_names = app.example.org at auth/cert` **gains**" in line
    assert "BEGIN CERTIFICATE" not in plan


@pytest.mark.usefixtures("plan")
@pytest.mark.parametrize("persona", sorted({*MATRIX.personas, *ENGINES.personas} - {"anonymous"}))
def test_access_matrix(service, persona):
    root = service.server.client()
    if persona == "review":
        login = {"role": "egi_secrets_review", "jwt": service.checkin.token("job", **JOB)}
        token = root.write("auth/egi_secrets_review/login", login)["auth"]["client_token"]
    else:
        token = service.persona(persona)
    places = [place for row in ENGINES.rows for place in (row.place({}), row.list_place({}))]

    reported = root.write("sys/capabilities", {"token": token, "paths": places})["data"]

    def letters(row):
        names = {*reported[row.place({})]} - {"list"} | {"list"} & {*reported[row.list_place({})]}
        return {CAPABILITY_LETTERS.get(name) for name in names} & set(row.tries)

    assert {row.path: letters(row) for row in ENGINES.rows} == {row.path: set(row.may(persona)) for row in ENGINES.rows}


@pytest.mark.usefixtures("plan")
def test_a_client_gets_a_certificate_and_keeps_it_if_a_renewal_is_refused(service, tmp_path, each_shell):
    need("openssl")
    page, root, bundle = PAGE.section("Issue a certificate"), service.server.client(), tmp_path / "app-bundle.pem"
    root.write("sys/policies/acl/web-certificates", {"policy": page.block("capabilities")})
    token = root.write("auth/token/create", {"policies": ["web-certificates"]})["auth"]["client_token"]
    issue = page.block("bao write", {PRODUCTION: service.environment["VAULT_ADDR"]})
    shell = environment(tmp_path) | each_shell | {"VAULT_CACERT": str(service.server.cluster.ca_file)}

    assert "app.example.org" in output_of(issue, tmp_path, shell | {"VAULT_TOKEN": token})

    (tmp_path / "ca.pem").write_text(root.read("pki/cert/ca")["certificate"])
    output_of("openssl verify -CAfile ca.pem app-bundle.pem", tmp_path, shell)
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(bundle)  # fails unless the file has the certificate's key
    assert stat.S_IMODE(bundle.stat().st_mode) == 0o600

    before = bundle.read_text()
    refused = run(issue, tmp_path, shell | {"VAULT_TOKEN": service.persona("configurator")})

    assert refused.returncode != 0
    assert "permission denied" in refused.stderr
    assert {each.name: each.read_text() for each in tmp_path.glob("app-bundle*")} == {bundle.name: before}


@pytest.fixture
def unchanged(tmp_path_factory):
    with running(tmp_path_factory.mktemp("recipe")) as service:
        yield service


def test_an_operator_creates_an_intermediate_ca_with_a_role_of_their_own(unchanged, tmp_path):
    service = unchanged
    (tmp_path / "pki-admin.hcl").write_text(PAGE.block('path "issuing/'))
    own = declared(service, **variables(PAGE.block("name: pki-admin", {"<your subject>": OPERATOR, "oidc-agent": CLIENT})))
    service.server.run(own, jwt=service.checkin.token(OPERATOR), policy_dir=str(tmp_path)).succeeded()
    need("openssl")
    address = {PRODUCTION: service.environment["VAULT_ADDR"]}
    function = Page("docs/runbooks/programs.md").section("Logins for jobs").section("Log in with bao").block(values=address)
    sign = [
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout root.key -out root.pem -subj /CN=Root",
        "printf 'basicConstraints=critical,CA:true\\nkeyUsage=keyCertSign,cRLSign\\n' > extensions",
        "openssl x509 -req -in issuing.csr -CA root.pem -CAkey root.key -extfile extensions | cat - root.pem > issuing.pem",
    ]
    shell = environment(tmp_path, **{"oidc-token": "printenv ACCESS"})
    shell |= {"VAULT_CACERT": str(service.server.cluster.ca_file)}

    def code(commands, access):
        return run(f"{function}\n{commands}", tmp_path, shell | {"ACCESS": access}).returncode

    assert code(PAGE.block("issuing.csr.new"), service.checkin.token(OPERATOR)) == 0
    assert code(PAGE.block("issuing.csr.new"), "expired") != 0  # and it keeps the request
    assert code(" && ".join([*sign, PAGE.block("certificate=@issuing.pem")]), service.checkin.token(OPERATOR)) == 0

    issued = service.server.client().write("issuing/issue/web", {"common_name": "a.example.org"})["data"]
    (tmp_path / "web.pem").write_text(issued["certificate"])
    subprocess.run(
        ["openssl", "verify", "-CAfile", "root.pem", "-untrusted", "issuing.pem", "web.pem"], cwd=tmp_path, check=True
    )
