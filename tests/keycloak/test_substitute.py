"""The lab's substitute for Check-in, run as a process, responds as Keycloak does."""

import hashlib
import json
import secrets
import shutil
import subprocess
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest
from ansible.template import trust_as_template

from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.lab.sign_in import Browser, CommandLine, claims_of, session
from testkit.local.keycloak.realm import DEVICE_GRANT, MEMBER, OPERATOR, WEB
from testkit.local.keycloak.service import Probe, configured, new_cluster, rendered, web_login
from testkit.local.servers import LOOPBACK, free_ports
from testkit.paths import ROOT

LAB = ROOT / "playbooks/lab"
SUBJECT = f"{OPERATOR}@egi.eu"


@dataclass
class Substitute:
    issuer: str
    ca_file: Path
    secret: str  # the web client's secret, and also the operator's password

    def sign_in(self, url):
        return Browser(self.issuer, LOOPBACK, self.ca_file).sign_in(url, OPERATOR, self.secret)

    def tokens(self):
        return CommandLine(self.issuer, LOOPBACK, self.ca_file, "fedcloud-cli").by_code(OPERATOR, self.secret)


@pytest.fixture(scope="module")
def substitute(tmp_path_factory):
    home, (port,) = tmp_path_factory.mktemp("substitute"), free_ports(1)
    authority = Authority(home)
    provider = Substitute(f"https://localhost:{port}/auth/realms/egi", authority.ca_file, secrets.token_hex())
    digest = hashlib.sha256(provider.secret.encode()).hexdigest()
    credentials = {"stdout": json.dumps({"web_client_secret_sha256": digest})}
    lab = Inventory("lab", checkin_issuer=provider.issuer, checkin_credentials=credentials, lab_user_hosts=[])
    template = trust_as_template((LAB / "templates/checkin-settings.json.j2").read_text())
    settings = json.loads(lab.templar("checkin").template(template)) | {"port": port, "address": LOOPBACK}
    web = next(client for client in settings["clients"] if client["client_id"] == WEB)
    settings["clients"].append(web | {"client_id": "no-device-grant", "grant_types": ["authorization_code"]})
    (home / "settings.json").write_text(json.dumps(settings))
    (home / "people.json").write_text(json.dumps([{"name": OPERATOR, "subject": SUBJECT, "password_sha256": digest}]))
    (home / "tls").mkdir()
    for file in authority.issue("localhost"):
        file.rename(home / f"tls/server{file.suffix}")
    subprocess.run([LAB / "files/checkin/build-runtime", home / "runtime.tar"], check=True)
    subprocess.run(["tar", "--extract", "--file", "runtime.tar"], cwd=home, check=True)
    shutil.copytree(LAB / "files/checkin/server", home / "server")
    variables = dict.fromkeys(("CHECKIN_SETTINGS", "STATE_DIRECTORY"), str(home))
    with subprocess.Popen([home / "node", home / "server/server.mjs"], env=variables, stdout=subprocess.PIPE) as process:
        try:
            assert any(provider.issuer.encode() in line for line in process.stdout)
            yield provider
        finally:
            process.kill()


def outcome(issuer, ca_file, endpoint, fields):
    """Return the status and the OAuth error code of a request."""
    url, fields = f"{issuer}/protocol/openid-connect/{endpoint}", {"client_id": WEB, "scope": "openid entitlements"} | fields
    with session(LOOPBACK, ca_file) as connection:
        if endpoint == "auth/device":
            response = connection.post(url, fields, timeout=60)
            return response.status_code, response.json().get("error")
        fields |= {"response_type": "code", "prompt": "none"}
        response = connection.get(url, params=fields, timeout=60, allow_redirects=False)
    if response.is_redirect:
        return "redirect", parse_qs(urlsplit(response.headers["Location"]).query)["error"][0]
    return response.status_code, None


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({}, ("redirect", "login_required")),
        ({"scope": "openid unknown"}, ("redirect", "invalid_scope")),
        ({"redirect_uri": "https://elsewhere.test/"}, (400, None)),
    ],
)
def test_authorization_endpoint_responds_like_keycloak(substitute, checkin, keycloak, fields, expected):
    fields = {"redirect_uri": "https://vault-infn.lab.test/ui/vault/auth/oidc/oidc/callback"} | fields
    assert outcome(checkin.realm.issuer, keycloak.ca_file, "auth", fields) == expected
    assert outcome(substitute.issuer, substitute.ca_file, "auth", fields) == expected


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"scope": "openid unknown"}, (200, None)),
        ({"client_secret": "wrong"}, (401, "unauthorized_client")),
        ({"client_id": "unknown"}, (401, "invalid_client")),
        ({"client_id": "no-device-grant"}, (400, "unauthorized_client")),
    ],
)
def test_device_endpoint_responds_like_keycloak(substitute, checkin, keycloak, fields, expected):
    realm = checkin.realm
    no_grant = realm.changed(WEB, clientId="no-device-grant", attributes={DEVICE_GRANT: "false"})
    with no_grant if "no-device-grant" in fields.values() else nullcontext():
        real = outcome(realm.issuer, keycloak.ca_file, "auth/device", {"client_secret": realm.web_secret} | fields)
    imitated = outcome(substitute.issuer, substitute.ca_file, "auth/device", {"client_secret": substitute.secret} | fields)
    assert real == imitated == expected


def test_only_type_and_audience_distinguish_an_id_token(substitute, checkin):
    for tokens in (checkin.realm.tokens(MEMBER), substitute.tokens()):
        access, identity = claims_of(tokens.access), claims_of(tokens.id)
        assert (access["typ"], access.get("aud")) == ("Bearer", None)
        assert (identity["typ"], identity["aud"], identity["azp"]) == ("ID", access["azp"], access["azp"])


def test_probe_of_the_lab_provider_reports_only_an_unregistered_generic_name(substitute, tmp_path):
    variables = {
        "vault_config_issuer": substitute.issuer,
        "vault_config_issuer_ca_file": str(substitute.ca_file),
        "vault_config_web_client_secret": substitute.secret,
        "vault_config_operators": [{"name": OPERATOR, "subject": SUBJECT}],
        "vault_peer_addresses": [LOOPBACK],
    }
    token = substitute.tokens().access
    with configured(new_cluster(tmp_path), rendered("__vault_config_declared", variables), token) as server:
        probe = Probe(server)
        status = probe.status()
        assert (status.todo, status.not_checked) == ([], [])
        login = web_login(server, "https://vault-infn.lab.test", "personal", substitute.sign_in)
        assert "web" in login.read("auth/token/lookup-self")["policies"]

        # vault-lip is a spare host of the lab, so its name is already registered.
        variables["vault_generic_names"] = ["vault-lip.lab.test", "new.lab.test"]
        server.run(rendered("__vault_config_declared", variables), jwt=token).succeeded()
        (finding,) = probe.status().todo
    assert ("new.lab.test" in finding.what, "vault-lip" in finding.what) == (True, False)
