"""One server with the configuration of the lab, and the logins of the personas of the access matrix."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from ansible.template import trust_as_template

from testkit.access_matrix import read_matrix
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.configured import OPERATOR, Configured
from testkit.local.servers import LOOPBACK, Cluster, free_ports
from testkit.paths import ROOT
from testkit.stand_ins.checkin import CLIENT, PORTAL, SERVICE_SUBJECT, WITH_ENTITLEMENTS, Checkin, checkin
from testkit.system_programs import need

MATRIX = read_matrix(ROOT / "files/access-matrix.yml")
PEOPLE = {"ada": "ada@egi.eu", "ben": "ben@egi.eu", "dan": "dan@egi.eu"}
OVER_QUOTA = "stopped@egi.eu"
SUBJECTS = PEOPLE | {"account": SERVICE_SUBJECT, "eve": OVER_QUOTA}  # the subjects that appear in the access matrix's paths
VO = "vo.access.egi.eu"
MEMBER = f"urn:mace:egi.eu:group:{VO}:role=member#aai.egi.eu"
READER = "urn:mace:egi.eu:group:vo.reading.egi.eu:role=member#aai.egi.eu"
WRITER = "urn:mace:egi.eu:group:vo.reading.egi.eu:role=secrets-writer#aai.egi.eu"
ENTITLEMENTS = {"ada": [MEMBER, READER, WRITER], "ben": [MEMBER, READER], "dan": []}
CALLBACK = "https://vault-infn.lab.test:8200/ui/vault/auth/oidc/oidc/callback"
LOCKER = {"policies": ["default"], "ttl": "1h", "renewable": False}
DASHBOARD = {"renewable": True, "explicit_max_ttl": "1h"}  # what the Infrastructure Manager's dashboard adds
CAPABILITY_LETTERS = {"create": "c", "read": "r", "update": "u", "delete": "d", "list": "l"}


@dataclass
class PersonaService:
    """The service, and the logins of all personas."""

    server: Configured
    checkin: Checkin
    variables: dict[str, Any]
    declared: dict[str, Any]

    def login(self, name: str, role: str = "", **claims: Any) -> str:
        """Log in with an access token that has the entitlements. Operators use their own client."""
        client = WITH_ENTITLEMENTS if name in PEOPLE else CLIENT
        all_claims = {"azp": client, "entitlements": ENTITLEMENTS.get(name, []), **claims}
        return self.login_with(self.checkin.token(PEOPLE.get(name, OPERATOR), **all_claims), role)

    def login_with(self, token: str, role: str = "") -> str:
        response = self.server.client("none").write("auth/jwt/login", {"jwt": token, "role": role})
        return str(response["auth"]["client_token"])

    def web(self, name: str, role: str = "web", **claims: Any) -> str:
        """Log in as the web UI does."""
        client = self.server.client("none")
        asked = client.write("auth/oidc/oidc/auth_url", {"role": role, "redirect_uri": CALLBACK})["data"]["auth_url"]
        back = self.checkin.authorize(asked, PEOPLE[name], **{"entitlements": ENTITLEMENTS[name], **claims})
        # client.read would quote the question mark.
        response = client._transport.send("GET", "auth/oidc/oidc/callback", params=back)
        assert response.status_code == 200, response.text
        return str(response.json()["auth"]["client_token"])

    def device(self, subject: str, role: str, entitlements: list[str] | None) -> str:
        """Log in for a VO with a device code."""
        client, nonce = self.server.client("none"), {"client_nonce": "once"}
        asked = client.write("auth/vo/oidc/auth_url", {"role": role, **nonce})["data"]
        self.checkin.confirm(asked["auth_url"], subject, entitlements=entitlements)
        return str(client.write("auth/vo/oidc/poll", {"state": asked["state"], **nonce})["auth"]["client_token"])

    @property
    def environment(self) -> dict[str, str]:
        """The variables with which a user's commands find the service."""
        server = self.server.cluster.servers[0]
        address = {"VAULT_ADDR": f"https://localhost:{server.port}", "SSL_CERT_FILE": str(server.ca_file)}
        return {"PATH": os.environ["PATH"], **address}

    def locker(self, owner: str, **more: object) -> str:
        response = self.server.client(owner).write("auth/token/create", {**LOCKER, **more})
        return str(response["auth"]["client_token"])

    def stopped(self) -> tuple[str, str]:
        """Return a token and a locker of a user who has exceeded the storage quota."""
        root = self.server.client()
        groups = [f"identity/group/name/egi-secrets-{name}" for name in ("stopped", "paused-lockers")]
        for group in groups:
            root.write(group, {"member_entity_ids": []})
        login = self.login_with(self.checkin.token(OVER_QUOTA))
        locker = self.locker(login)
        entity = self.server.client(login).read("auth/token/lookup-self")["entity_id"]
        for group in groups:
            root.write(group, {"member_entity_ids": [entity]})
        return login, locker

    def service(self, name: str) -> str:
        operator, role = self.server.client(self.login("alice", "configurator")), f"auth/approle/role/{name}"
        credentials = {
            "role_id": (operator.read(f"{role}/role-id") or {})["role_id"],
            "secret_id": operator.write(f"{role}/secret-id", {})["data"]["secret_id"],
        }
        return str(self.server.client("none").write("auth/approle/login", credentials)["auth"]["client_token"])

    def persona(self, name: str) -> str:
        """Return a token of a persona of the access matrix."""
        makers: dict[str, Callable[[], str]] = {
            "ada": lambda: self.login("ada"),
            "ben": lambda: self.login("ben"),
            "ada-vo": lambda: self.login("ada", VO),
            "ben-reader": lambda: self.login("ben", "vo.reading.egi.eu"),
            "ada-writer": lambda: self.login("ada", "vo.reading.egi.eu.writers"),
            "ada-device": lambda: self.device(PEOPLE["ada"], VO, ENTITLEMENTS["ada"]),
            "ben-device": lambda: self.device(PEOPLE["ben"], "vo.reading.egi.eu", ENTITLEMENTS["ben"]),
            "ada-login": lambda: self.device(PEOPLE["ada"], "personal", ENTITLEMENTS["ada"]),
            "ada-web": lambda: self.web("ada"),
            "dan-web": lambda: self.web("dan"),
            "locker": lambda: self.locker(self.login("ada")),
            "locker-vo": lambda: self.locker(self.login("ada", VO)),
            "locker-device": lambda: self.locker(self.persona("ada-device")),
            "locker-login": lambda: self.locker(self.persona("ada-login")),
            "locker-once": lambda: self.locker(self.login("ada"), num_uses=1),
            "ada-portal": lambda: self.login("ada", azp=PORTAL, entitlements=None),
            "alice-portal": lambda: self.login("alice", azp=PORTAL, entitlements=None),
            "account": lambda: self.login_with(self.checkin.service_token()),
            "locker-portal": lambda: self.locker(self.persona("ada-portal"), **DASHBOARD),
            "locker-account": lambda: self.locker(self.persona("account")),
            "stopped": lambda: self.stopped()[0],
            "locker-stopped": lambda: self.stopped()[1],
            "operator": lambda: self.login("alice", "operator"),
            "configurator": lambda: self.login("alice", "configurator"),
        }
        return makers[name]() if name in makers else self.service(name)


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PersonaService]:
    """The service with the lab's configuration. Tests share it, and must restore it."""
    with running(tmp_path_factory.mktemp("access")) as service:
        yield service


@contextmanager
def running(directory: Path, product: str = "openbao", **more: Any) -> Iterator[PersonaService]:
    """Start a server with the lab's configuration, and with `more` variables. Its audit file is logs/audit.log."""
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    log = directory / "logs/audit.log"
    log.parent.mkdir()
    with (directory / "one/server.hcl").open("a") as file:
        if product == "vault":
            cluster.servers[0].binary = need("vault")
            device = {"name": "file", "type": "file", "options": {"file_path": str(log)}}
            more |= {"vault_product": product, "vault_server_declared_audit_devices": [device]}
            file.write("disable_mlock = true\n")
        else:
            file.write(f'audit "file" "file" {{\n  options {{\n    file_path = "{log}"\n  }}\n}}\n')
    authority.issue(cluster.servers[0].fqdn, "localhost")
    with checkin(authority, *free_ports(1)) as provider:
        variables = {
            "vault_config_issuer": provider.issuer,
            "vault_config_issuer_ca_file": str(authority.ca_file),
            "vault_config_operators": [{"name": "alice", "subject": OPERATOR}],
            "vault_config_web_client_secret": "correct horse",
            "vault_config_subjects": ["*@egi.eu", "*@community.test"],
            "vault_peer_addresses": [LOOPBACK],
            "vault_cluster_ca_file": str(authority.ca_file),
            "vault_api_address": cluster.servers[0].url,
            "vault_connect_address": "127.0.0.{{ groups['vault'].index(inventory_hostname) + 1 }}",  # only the first runs
            **more,
        }
        role = Inventory("lab", **variables).templar("vault-iisas", "vault_config")
        declared = role.template(trust_as_template("{{ __vault_config_declared }}"))
        with Configured.running(cluster) as server:
            server.provider = provider
            server.run(declared).succeeded()
            yield PersonaService(server, provider, variables, declared)


def play(service: PersonaService, playbook: str, *options: str, **environment: str) -> subprocess.CompletedProcess[str]:
    ansible = Path(sys.executable).with_name("ansible-playbook")
    login = {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR), "VAULT_TOKEN": ""}
    return subprocess.run(
        [ansible, "-i", "inventories/lab", "-e", json.dumps(service.variables), *options, playbook],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), **login, **environment},
        capture_output=True,
        text=True,
        check=False,
    )
