"""An old HashiCorp Vault, and a copy of it on a new server."""

from __future__ import annotations

import os
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.client.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.client.server import Server
from ansible_collections.egi.secrets.plugins.module_utils.client.transport import Secret
from shared import old_vault
from tests.integration.configured import ISSUER, Configured, Provider
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import Cluster, wait_for

VAULT = REPOSITORY / ".cache/vault/bin/vault"
OLD_BINARY = Path(os.environ.get("OLD_VAULT_BINARY", VAULT))  # for other releases


@contextmanager
def running(directory, authority, binary, names=("n1",)):
    cluster = Cluster(directory, list(names), authority)
    for server in cluster.servers:
        server.binary = binary
        if binary.name == "vault":
            with (server.directory / "server.hcl").open("a") as file:
                file.write('disable_mlock = true\nenable_unauthenticated_access = ["generate-root"]\n')
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.stop()


def client(cluster, token):
    made = Server(cluster.nodes[0], str(cluster.ca_file), 30.0, 32)
    made.act_with(Secret(token))
    return made


@dataclass
class Old:
    cluster: Cluster
    provider: Provider
    keys: list[str] = field(repr=False)
    tokens: dict[str, str] = field(repr=False)
    secrets: dict[str, str] = field(repr=False)

    @property
    def apis(self):
        return [Api(self.cluster.nodes[0], str(self.cluster.ca_file), 5.0)]


@pytest.fixture(scope="module")
def old(tmp_path_factory, authority):
    if not OLD_BINARY.exists():
        pytest.skip(f"{OLD_BINARY} is missing. `make test` installs it where there is micromamba")
    directory, provider = tmp_path_factory.mktemp("old"), Provider()
    with running(directory, authority, OLD_BINARY, ["old"]) as cluster:
        first = client(cluster, "none").write("sys/init", {"secret_shares": 5, "secret_threshold": 3})
        root = client(cluster, first["root_token"])
        for key in first["keys"][:3]:
            root.write("sys/unseal", {"key": key})
        wait_for(lambda: Configured.is_active(root), 60, cluster.journals)
        login = {"jwt_validation_pubkeys": [provider.public_key], "bound_issuer": ISSUER}
        stored = old_vault.fill(root.request, login, str(directory / "audit.log"), 300)
        root.write("sys/policies/acl/migration", {"policy": (REPOSITORY / "files/migration-token.hcl").read_text()})

        def child(parent, **settings):
            return client(cluster, parent).write("auth/token/create", settings)["auth"]["client_token"]

        jwt = provider.token("ada@egi.eu", azp="portal", entitlements=[old_vault.ENTITLEMENT])
        tokens = {"root": first["root_token"], "second root": child(first["root_token"])}
        tokens["reader"] = child(tokens["root"], policies=["migration"])
        tokens["job"] = child(tokens["second root"], policies=["job"], ttl="1h")
        tokens["ada"] = root.write("auth/jwt/login", {"jwt": jwt, "role": "member"})["auth"]["client_token"]
        tokens["locker"] = child(tokens["ada"], policies=["default"], ttl="1h", renewable=False, num_uses=50)
        client(cluster, tokens["locker"]).write("cubbyhole/db", {"password": "in the locker"})
        yield Old(cluster, provider, first["keys_base64"], tokens, stored)
