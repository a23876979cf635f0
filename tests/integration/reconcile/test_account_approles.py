"""A service account that uses an AppRole, declared as the manual shows it."""

import base64

import hvac
import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.people import run_as_operator
from testkit.local.personas import PEOPLE, VO, running
from testkit.local.reconcile.review import declared
from testkit.manual import Page
from testkit.stand_ins.checkin import SERVICE_ACCOUNT, SERVICE_SUBJECT

pytestmark = pytest.mark.long

PAGE = Page("docs/runbooks/programs.md")
EXAMPLE = yaml.safe_load(
    PAGE.block("approles:", {"<client id>": SERVICE_ACCOUNT, "<claim sub of its access token>": SERVICE_SUBJECT})
)
NOTE = " ".join(PAGE.block("may have secret IDs", {"<subject>": SERVICE_SUBJECT}).split())
(ACCOUNT,), (APPROLE,) = EXAMPLE["vault_config_service_accounts"], EXAMPLE["vault_config_roles"]
OTHER = {"name": "other", "client_id": "other", "subject": "other@egi.eu", "vos": [{"name": VO}], "approles": ["other"]}
LIMITS = {"secret_id_num_uses": 2, "secret_id_bound_cidrs": ["127.0.0.0/8"], "token_bound_cidrs": ["127.0.0.0/8"]}
OTHER_APPROLE = {"auth": "approle", "name": "other", "settings": {"secret_id_ttl": "1h", "token_max_ttl": "1h", **LIMITS}}
ROLE = "auth/approle/role/argo-mon"
FOLDER = "secrets/vos/cloud.egi.eu/cloudmon"
SITE = f"{FOLDER}/keystone.test"


@pytest.fixture(scope="module", params=["openbao", "vault"])
def service(request, tmp_path_factory):
    variables = EXAMPLE | {"vault_config_service_accounts": [ACCOUNT, OTHER], "vault_config_roles": [APPROLE, OTHER_APPROLE]}
    with running(tmp_path_factory.mktemp("approles"), request.param, **variables) as service:
        service.server.client().write(SITE, {"a": "1"})
        yield service


@pytest.fixture
def apply(service):
    yield lambda **variables: service.server.run(declared(service, **variables)).succeeded()
    service.server.run(service.declared).succeeded()


def other_account(service):
    return service.login_with(service.checkin.token(OTHER["subject"], azp=OTHER["client_id"]))


def allowed(service, token, path, body=None):
    client = service.server.client(token)
    try:
        return bool(client.read(path) if body is None else client.write(path, body))
    except RefusedError as error:
        assert error.status == 403
        return False


def gets_credentials(service, token, role=ROLE):
    return [allowed(service, token, f"{role}/role-id"), allowed(service, token, f"{role}/secret-id", {})]


def credentials(service, token):
    client = service.server.client(token)
    return client.read(f"{ROLE}/role-id") | {"secret_id": client.write(f"{ROLE}/secret-id", {})["data"]["secret_id"]}


def log_in(service, login):
    return service.server.client("none").write("auth/approle/login", login)["auth"]["client_token"]


def notes(lines):
    return [line.partition(" To revoke them")[0] for line in lines if "secret IDs" in line]


def test_the_cloud_probe_reads_its_subfolder_and_nothing_else(service, monkeypatch):
    monkeypatch.delenv("VAULT_TOKEN", raising=False)
    client = hvac.Client(url=service.environment["VAULT_ADDR"], token="", verify=service.environment["SSL_CERT_FILE"])
    client.session.trust_env = False

    client.auth.jwt.jwt_login(role="", jwt=service.checkin.service_token())
    role_id = client.auth.approle.read_role_id("argo-mon")["data"]["role_id"]
    client.auth.approle.login(role_id, client.auth.approle.generate_secret_id("argo-mon")["data"]["secret_id"])

    assert client.secrets.kv.v1.read_secret(SITE.removeprefix("secrets/"), mount_point="/secrets/")["data"] == {"a": "1"}
    assert not allowed(service, client.token, "secrets/vos/cloud.egi.eu/other")
    assert gets_credentials(service, client.token) == [False, False]


def test_the_next_run_changes_nothing(service):
    again = service.server.drift(service.declared).succeeded()
    assert (again["plan"], again["grants"], again["notes"]) == ([], [], [])


def test_nobody_else_gets_the_credentials(service):
    personas = ("ada", "ada-vo", "ada-web", "ada-portal", "locker", "locker-account", "operator")
    tokens = {name: service.persona(name) for name in personas}
    tokens["another account"] = other_account(service)
    tokens["a user of the account's client"] = service.login("dan", azp=SERVICE_ACCOUNT)

    assert [name for name, token in tokens.items() if any(gets_credentials(service, token))] == []
    assert gets_credentials(service, service.persona("account")) == [True, True]


def test_an_account_only_gets_credentials_of_its_own_approles(service):
    account = service.persona("account")
    changes = ("", "/role-id", "/custom-secret-id", "/secret-id-ttl", "/policies", "/secret-id-accessor/destroy")

    assert [path for path in changes if allowed(service, account, ROLE + path, {})] == []
    assert not allowed(service, account, SITE)
    for name in ("other", "backup", "orchestrator"):
        assert gets_credentials(service, account, f"auth/approle/role/{name}") == [False, False]


def test_a_request_cannot_widen_the_limits_or_add_metadata(service):
    client, path = service.server.client(other_account(service)), "auth/approle/role/other/secret-id"
    wider = [
        *({"ttl": each} for each in ("2h", 0, -1, "500ms")),
        *({"num_uses": each} for each in (3, 0, -1)),
        *({field: each} for field in ("cidr_list", "token_bound_cidrs") for each in ("0.0.0.0/0", ["::/0"])),
        *({"metadata": each} for each in ('{"role": "operator"}', "a=b", "\na=b", ["a=b"], {"a": "b"})),
        *({"metadata": each} for each in ("é=é", '{"é":"é"}')),
        *({"metadata": base64.b64encode(each).decode()} for each in (b"a=b", b'{"a":"b"}', b"\xfb=\xff")),
    ]
    accepted = []
    for body in wider:
        try:
            client.write(path, body)
        except RefusedError:
            continue
        accepted.append(body)

    assert accepted == []
    assert client.write(path, {"ttl": "1m", "num_uses": 1, "cidr_list": "127.0.0.1/32"})["data"]["secret_id_ttl"] == 60
    for nothing in (None, ""):  # hvac 1.0 sends the first, and newer servers turn it into the second
        assert client.write(path, {"metadata": nothing})["data"]["secret_id_ttl"] == 3600


def test_the_plan_shows_what_the_account_loses_and_gains(service, apply):
    def access(result):
        lines = [line for line in result["summary"].splitlines() if "** " in line]
        return [line[2:].replace("`", "").replace("**", "").partition(" (policy")[0] for line in lines]

    rights = [f"read on {ROLE}/role-id", f"update on {ROLE}/secret-id (with denied_parameters)", f"list, read on {FOLDER}/*"]

    removed = apply(vault_config_service_accounts=[ACCOUNT | {"approles": []}, OTHER])
    added = apply()

    assert access(removed) == [f"sub = {SERVICE_SUBJECT} loses {each}" for each in rights]
    assert access(added) == [f"sub = {SERVICE_SUBJECT} gains {each}" for each in rights]
    assert notes(added["notes"]) == []


@pytest.mark.parametrize(
    "accounts",
    [[], [ACCOUNT | {"approles": [], "vos": [{"name": VO}]}], [ACCOUNT | {"subject": "new@egi.eu"}]],
    ids=["the account", "its AppRole", "its subject"],
)
def test_a_removal_from_the_inventory_says_when_the_access_ends(service, apply, accounts):
    account = service.persona("account")
    earlier = credentials(service, account)

    result = apply(vault_config_service_accounts=[*accounts, OTHER])

    assert notes(result["notes"]) == [NOTE]
    assert gets_credentials(service, account) == [False, False]
    assert allowed(service, log_in(service, earlier), SITE)


def test_removing_the_approle_and_its_policy_ends_the_access_at_once(service, apply):
    earlier = credentials(service, service.persona("account"))
    token = log_in(service, earlier)

    result = apply(vault_config_service_accounts=[OTHER], vault_config_roles=[OTHER_APPROLE], vault_config_policies=[])

    assert (notes(result["notes"]), allowed(service, token, SITE)) == ([], False)
    with pytest.raises(RefusedError, match="400"):
        log_in(service, earlier)


@pytest.mark.parametrize("state", ["blocked", "removed"])
def test_a_block_or_a_removal_says_when_the_access_ends(service, state):
    def change(subject, state, **options):
        return notes(run_as_operator(service, "person", person=subject, state=state, **options).succeeded()["messages"])

    account = service.persona("account")
    earlier = credentials(service, account)

    assert change(SERVICE_SUBJECT, state, check_mode=True) == change(SERVICE_SUBJECT, state) == [NOTE]
    assert gets_credentials(service, account) == [False, False]
    assert allowed(service, log_in(service, earlier), SITE)
    assert change(SERVICE_SUBJECT, "unblocked") == change(PEOPLE["ben"], state, check_mode=True) == []
    assert gets_credentials(service, service.persona("account")) == [True, True]


def test_an_unsafe_approle_is_refused_before_any_change(service):
    unsafe = APPROLE | {"settings": APPROLE["settings"] | {"token_policies": ["configurator"]}}

    message = service.server.run(declared(service, vault_config_roles=[unsafe, OTHER_APPROLE])).refused()

    assert "cloud-probe has the AppRole argo-mon, which has the policy configurator" in message
    assert service.server.client().read(ROLE)["token_policies"] == ["argo-mon"]
