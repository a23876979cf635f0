"""A server with the configuration of the role vault_config, whose identity provider is a realm of Keycloak."""

import os
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import yaml
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.users_path import FAILED_PROBES
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import main
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path.records import RESULT
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.lab.sign_in import Page, claims_of
from testkit.local.configured import Configured
from testkit.local.fedcloud.user import COMMAND, PACKAGE
from testkit.local.keycloak.realm import CLI, ENTITLEMENT, OPERATOR, PIPELINE, WEB, CheckinRealm, Realm
from testkit.local.keycloak.server import Keycloak
from testkit.local.other_providers import PROVIDER_SETTINGS
from testkit.local.servers import LOOPBACK, Cluster
from testkit.local.users_path import job_settings, status_of

CHECKIN = {
    "vault_config_client_ids": [CLI],
    "vault_config_operator_client_ids": [CLI],
    "vault_config_vos": [{"name": "vo.access.egi.eu", "entitlement": ENTITLEMENT}],
}
VARIANTS = {"checkin": (CheckinRealm, CHECKIN), "plain": (Realm, yaml.safe_load(PROVIDER_SETTINGS["keycloak"]))}


class Probe:
    """The job secrets-users-path on a server."""

    def __init__(self, server: Configured) -> None:
        self._server, self._settings = server, job_settings(server, server.cluster.directory)

    def status(self):
        """Probe often enough to confirm a failure, and return the status."""
        for _ in range(FAILED_PROBES):
            report = main.report(lambda: main.check(Api(self._settings), 0), self._settings.directory / "report.json")
            assert not report["error"]
        return status_of(report)

    def forget(self) -> None:
        self._server.client().delete(RESULT)


@dataclass
class KeycloakService:
    server: Configured
    realm: Realm
    vo: str
    declared: dict[str, Any]
    probe: Probe
    variables: dict[str, Any]  # those that differ from the lab's inventory

    @property
    def url(self) -> str:
        return f"https://localhost:{self.server.cluster.servers[0].port}"

    def log_in(self, token: str, role: str = ""):
        """Log in at auth/jwt, and return an API client."""
        response = self.server.client("none").write("auth/jwt/login", {"jwt": token, "role": role})
        return self.server.client(response["auth"]["client_token"])

    def web_login(self, user: str, role: str = ""):
        return web_login(self.server, self.url, role, lambda url: self.realm.sign_in(url, user))

    def environment(self, home: Path) -> dict[str, str]:
        """Return the variables of a user without credentials."""
        return {
            "PATH": os.environ["PATH"],
            "HOME": str(home),
            "VAULT_ADDR": self.url,
            "EGI_SECRETS_NODES": "",
            "SSL_CERT_FILE": str(self.server.cluster.ca_file),
        }

    def fedcloud(self, home: Path, *arguments: str, token: str = "", user: str = "") -> tuple[int, str]:
        """Run `fedcloud secret`, and return its exit code and all output. `user` confirms a device code."""
        variables = self.environment(home) | {"PYTHONPATH": str(PACKAGE)} | ({"OIDC_ACCESS_TOKEN": token} if token else {})
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen([*COMMAND, "secret", *arguments], cwd=home, env=variables, text=True, **pipes) as process:
            try:
                output = process.stdout.readline()
                if "user_code" in output:
                    self.realm.sign_in(output.split()[-1], user)
                output += process.stdout.read()
                return process.wait(), output
            finally:
                process.kill()


def rendered(name: str, variables: dict[str, Any]) -> Any:
    role = Inventory("lab", **variables).templar("vault-iisas", "vault_config")
    return role.template(trust_as_template(f"{{{{ {name} }}}}"))


def web_login(server: Configured, origin: str, role: str, sign_in: Callable[[str], Page]):
    """Send the requests of the web UI, and return an API client. Raise PermissionError if the server refuses the login."""
    client, body = server.client("none"), {"role": role, "redirect_uri": f"{origin}/ui/vault/auth/oidc/oidc/callback"}
    page = sign_in(client.write("auth/oidc/oidc/auth_url", body)["data"]["auth_url"])
    response = client._transport.send("GET", "auth/oidc/oidc/callback", params=urlsplit(page.left).query).json()
    if "errors" in response:
        raise PermissionError(*response["errors"])
    return server.client(response["auth"]["client_token"])


def new_cluster(directory: Path) -> Cluster:
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    authority.issue(cluster["one"].fqdn, "localhost")
    with (directory / "one/server.hcl").open("a") as file:
        file.write("ui = true\n")
    return cluster


@contextmanager
def configured(cluster: Cluster, declared: dict[str, Any], operator_token: str) -> Iterator[Configured]:
    """Start a server, and configure it in the two steps of the role: with the root token, and then as an operator."""
    with Configured.running(cluster) as server:
        server.run(declared, token=server.root, jwt=operator_token, access_only=True).succeeded()
        server.run(declared, jwt=operator_token).succeeded()
        yield server


@contextmanager
def running(keycloak: Keycloak, variant: str, directory: Path) -> Iterator[KeycloakService]:
    """Register the clients, and configure a new server."""
    realm_type, settings = VARIANTS[variant]
    cluster = new_cluster(directory)
    nodes = {"vault_generic_names": ["localhost"], "vault_api_port": cluster["one"].port, "vault_peer_addresses": [LOOPBACK]}
    # stand-up.md allows operators to leave out the http URI.
    realm = realm_type(keycloak, [uri for uri in rendered("vault_config_web_redirect_uris", nodes) if "https:" in uri])
    vo = settings["vault_config_vos"][0]["name"]
    account = {"name": PIPELINE, "client_id": PIPELINE, "subject": claims_of(realm.pipeline_token())["sub"]}
    own = {
        "vault_config_issuer": realm.issuer,
        "vault_config_issuer_ca_file": str(keycloak.ca_file),
        "vault_config_web_client_id": WEB,
        "vault_config_web_client_secret": realm.web_secret,
        "vault_config_operators": [{"name": OPERATOR, "subject": realm.subject(OPERATOR)}],
        "vault_config_service_accounts": [account | {"vos": [{"name": vo, "access": "read"}]}],
        "vault_config_portals": [],
        "vault_config_orchestrators": [],
    }
    declared = rendered("__vault_config_declared", nodes | settings | own)
    with configured(cluster, declared, realm.tokens(OPERATOR).access) as server:
        yield KeycloakService(server, realm, vo, declared, Probe(server), nodes | settings | own)
