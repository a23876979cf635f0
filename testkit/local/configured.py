"""A server for tests of its configuration, with a key pair as identity provider."""

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.errors import NodeError, RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret, Transport
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster, Server
from testkit.paths import ROOT
from testkit.waiting import wait_for

ISSUER = "https://provider.test"
OPERATOR = "operator@egi.eu"


class Provider:
    """Signs access tokens. The server gets the public key, so it does not connect to a provider."""

    def __init__(self) -> None:
        self._key = ec.generate_private_key(ec.SECP256R1())
        self.public_key = (
            self._key.public_key()
            .public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
            .decode()
        )

    def token(self, subject: str, **claims: Any) -> str:
        now = int(time.time())
        content = {"iss": ISSUER, "sub": subject, "azp": "cli", "iat": now, "exp": now + 3600, **claims}
        return jwt.encode(content, jwt.Key.load(self._key, "ES256"), algorithm="ES256")


def declared(provider: Provider, **changes: Any) -> dict[str, Any]:
    """Return a declaration with objects of each kind."""
    bound = {"role_type": "jwt", "user_claim": "sub", "bound_claims": {"azp": ["cli"]}, "token_ttl": "1h"}
    operators = {**bound, "bound_claims": {"azp": ["cli"], "sub": [OPERATOR]}}
    base: dict[str, Any] = {
        "mounts": [
            {"path": "secrets", "type": "kv", "description": "Secrets", "options": {"version": "1"}},
            {"path": "operations", "type": "kv", "options": {"version": "2"}, "access": True},
        ],
        "auth": [
            {
                "path": "jwt",
                "type": "jwt",
                "settings": {
                    "jwt_validation_pubkeys": [provider.public_key],
                    "bound_issuer": ISSUER,
                    "default_role": "personal",
                },
                "access": True,
            },
            {"path": "approle", "type": "approle", "tune": {"max_lease_ttl": "2h"}},
        ],
        "policies": [
            {"name": "default", "file": "default.hcl"},
            {"name": "personal", "file": "personal.hcl"},
            {"name": "operator", "file": "operator.hcl", "access": True, "variables": products.OPENBAO.operator_api},
            {"name": "configurator", "file": "configurator.hcl", "access": True},
        ],
        "roles": [
            {"auth": "jwt", "name": "personal", "settings": {**bound, "token_policies": ["personal"]}},
            {"auth": "jwt", "name": "operator", "settings": {**operators, "token_policies": ["operator"]}, "access": True},
            {
                "auth": "jwt",
                "name": "configurator",
                "settings": {**operators, "token_policies": ["configurator"]},
                "access": True,
            },
            {"auth": "approle", "name": "backup", "settings": {"token_ttl": "20m", "token_bound_cidrs": ["127.0.0.1/32"]}},
        ],
        "quotas": [{"name": "logins", "settings": {"path": "auth/jwt/login", "rate": 500}}],
        "vos": [
            {"name": "vo.one", "entitlement": "urn:one"},
            {"name": "vo.two", "entitlement": "urn:two", "members": "read", "writers": ["urn:two:writer"]},
        ],
        "vo_template": {
            "folder": "secrets/vos",
            "cli_auth": "jwt",
            "web_auth": "jwt",
            "claim": "entitlements",
            "read_policy": "vo-read.hcl",
            "write_policy": "vo-write.hcl",
            "role_policies": ["personal"],
            "role_settings": bound,
        },
    }
    return {**base, **changes}


@dataclass
class Configured:
    """An unsealed server, initially empty, that tests configure with `run`.

    Attributes:
        cluster: its process.
        provider: signs access tokens.
        policy_dir: policies of this project. Tests change only copies.
    """

    cluster: Cluster
    provider: Provider
    policy_dir: Path
    root: str = field(default="", repr=False)
    share: str = field(default="", repr=False)
    _root_connections: dict[tuple[Node, str], Transport] = field(default_factory=dict, repr=False)

    @classmethod
    def start(cls, cluster: Cluster, policy_dir: Path) -> Configured:
        cluster.start()
        server = cluster.servers[0]
        service = cls(cluster, Provider(), policy_dir)
        client = service.client("none yet")
        response = client.write("sys/init", {"secret_shares": 1, "secret_threshold": 1})
        service.root, service.share = response["root_token"], response["keys"][0]
        client.write("sys/unseal", {"key": response["keys"][0]})
        deadline = time.monotonic() + 60
        while not service.is_active(client):
            assert time.monotonic() < deadline, server.journal()
            time.sleep(0.05)
        return service

    @classmethod
    @contextmanager
    def running(cls, cluster: Cluster, policy_dir: Path = ROOT / "files/policies") -> Iterator[Configured]:
        """Start the cluster, initialise its first server, and stop the cluster at the end."""
        try:
            yield cls.start(cluster, policy_dir)
        finally:
            cluster.stop()

    def unseal(self, server: Server) -> None:
        """Unseal another server of the cluster. A new server accepts the share only after it has found the cluster.

        Submit the share only once: if a joining server receives it twice, that server ignores all later step-down requests.
        """
        submitted = False

        def unsealed() -> bool:
            nonlocal submitted
            with suppress(NodeError), Client(server.node, str(self.cluster.ca_file), 30.0, 1) as client:
                client.act_with(Secret("none"))
                if not submitted:
                    client.write("sys/unseal", {"key": self.share})
                    submitted = True
                return not client.request("GET", "sys/seal-status")["sealed"]
            return False

        wait_for(unsealed, 120, server.journal)

    @staticmethod
    def is_active(client: Client) -> bool:
        try:
            return bool(client.request("GET", "sys/health"))
        except RefusedError:
            return False

    @property
    def operator_token(self) -> str:
        """An operator's access token."""
        return self.provider.token(OPERATOR)

    def client(self, token: str = "") -> Client:
        """Return a client with a token, by default the root token. Root's clients share their connections."""
        node, ca_file = self.cluster.servers[0].node, self.cluster.ca_file
        key = node, ca_file.read_text()
        if not token and key not in self._root_connections:
            self._root_connections[key] = Transport(node, str(ca_file), 30.0, 4)
        client = Client(node, str(ca_file), 30.0, 4, None if token else self._root_connections[key])
        client.act_with(Secret(token or self.root))
        return client

    def log_in(self, role: str, subject: str = OPERATOR, **claims: Any) -> Client:
        """Log in with a role, and return a client with the new token."""
        response = self.client().write("auth/jwt/login", {"jwt": self.provider.token(subject, **claims), "role": role})
        return self.client(response["auth"]["client_token"])

    def run(self, declaration: dict[str, Any] | None = None, *, check_mode: bool = False, **arguments: Any) -> Result:
        """Run the action `configure`, with the root token unless there is a `jwt` or `token`."""
        return self._act("configure", declaration, check_mode=check_mode, **arguments)

    def plan(self, declaration: dict[str, Any] | None = None, **arguments: Any) -> Result:
        """Run the action `plan_config`, with the same login as `run`."""
        return self._act("plan_config", declaration, **arguments)

    def drift(self, declaration: dict[str, Any] | None = None, **arguments: Any) -> Result:
        """Run the action `find_drift`, with the same login as `run`."""
        return self._act("find_drift", declaration, **arguments)

    def validate(self, declaration: dict[str, Any], **arguments: Any) -> Result:
        """Run the action `check_config`."""
        return run_plugin("check_config", declared=declaration, **{"policy_dir": str(self.policy_dir), **arguments})

    def _act(self, action: str, declaration: dict[str, Any] | None, **arguments: Any) -> Result:
        options: dict[str, Any] = {
            "nodes": self.cluster.arguments,
            "ca_file": str(self.cluster.ca_file),
            "token": "" if "jwt" in arguments else self.root,
            "jwt": self.operator_token,
            "login_role": "configurator",
            "declared": declaration or declared(self.provider),
            "policy_dir": str(self.policy_dir),
        }
        return run_plugin(action, **{**options, **arguments})


def complete(declaration: dict[str, Any]) -> dict[str, Any]:
    """Add the default values, as Ansible does."""
    defaults: dict[str, dict[str, Any]] = {
        "mounts": {"description": "", "options": {}, "tune": {}, "access": False},
        "auth": {"description": "", "tune": {}, "settings": {}, "secret_settings": {}, "access": False},
        "policies": {"variables": {}, "access": False},
        "roles": {"access": False},
        "quotas": {},
        "vos": {"members": "write", "writers": []},
    }
    filled = {kind: [{**usual, **each} for each in declaration[kind]] for kind, usual in defaults.items()}
    return {**declaration, **filled}
