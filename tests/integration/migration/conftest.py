"""An old HashiCorp Vault, and a copy of it on a new server."""

import os
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration.holder import Holder
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.local import LocalServer
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import Plan
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    adoption,
    new_keys,
    old_service,
)
from shared import old_vault
from tests.integration.ceremony import Ceremony
from tests.integration.configured import ISSUER, Configured, Provider
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import Cluster, server_binary, wait_for
from tests.system_programs import need

POLICIES = REPOSITORY / "files/policies"
OLD_BINARY = os.environ.get("OLD_VAULT_BINARY")  # for other releases


def old_settings(directory):
    """Create a plugin, and return the lines that only the old server's configuration has."""
    plugin = directory / "plugins/unused"
    plugin.parent.mkdir()
    plugin.write_bytes(old_vault.PLUGIN)
    plugin.chmod(0o755)
    return f'raw_storage_endpoint = true\nmax_lease_ttl = "87600h"\nplugin_directory = "{plugin.parent}"\n'


@contextmanager
def running(directory, authority, binary, names=("n1",)):
    cluster = Cluster(directory, list(names), authority)
    for server in cluster.servers:
        server.binary = binary
        if binary.name == "vault":
            with (server.directory / "server.hcl").open("a") as file:
                file.write('disable_mlock = true\nenable_unauthenticated_access = ["generate-root"]\n')
                file.write(old_settings(server.directory) if server.name == "old" else "")
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.stop()


def client(cluster, token):
    server = Server(cluster.nodes[0], str(cluster.ca_file), 30.0, 32)
    server.act_with(Secret(token))
    return server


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


@contextmanager
def old_server(directory, authority, provider, login, secrets):
    with running(directory, authority, Path(OLD_BINARY or need("vault")), ["old"]) as cluster:
        first = client(cluster, "none").write("sys/init", {"secret_shares": 5, "secret_threshold": 3})
        root = client(cluster, first["root_token"])
        for key in first["keys"][:3]:
            root.write("sys/unseal", {"key": key})
        wait_for(lambda: Configured.is_active(root), 60, cluster.journals)
        stored = old_vault.fill(root.request, login, str(directory / "audit.log"), secrets)
        yield Old(cluster, provider, first["keys_base64"], {"root": first["root_token"]}, stored)


def opened(old, snapshot):
    """Take a snapshot of the old Vault, and return a `Holder` that has received enough unseal keys to open it."""
    with old_service.logged_in(old.apis, old.tokens.get("reader", old.tokens["root"])) as server:
        old_service.take_snapshot(server, snapshot)
    holder = Holder(server_binary(), snapshot)
    assert [holder.answer({"do": "key", "key": f"{key}\n"})["given"] for key in old.keys[2:]] == [1, 2, 3]
    return holder


@contextmanager
def restored(snapshot, product, directory, authority):
    """Yield a cluster of one sealed node that has the data of a snapshot."""
    log = directory / "new-audit.log"
    with running(directory, authority, need("vault") if product == products.VAULT else server_binary()) as cluster:
        node = cluster.servers[0]
        wait_for(node.socket.exists, 20)
        LocalServer(node.socket, node.directory / "raft", 60).replace_data(snapshot)
        if product == products.OPENBAO:
            with (node.directory / "server.hcl").open("a") as file:
                file.write(f'audit "file" "new" {{\n  options {{\n    file_path = "{log}"\n  }}\n}}\n')
        node.restart()
        yield cluster


@contextmanager
def moved(old, holder, target, directory, *, people, authority):
    """Yield the first new node after the migration."""
    product, snapshot, log = target.product, holder.snapshot, directory / "new-audit.log"
    with restored(snapshot, product, directory, authority) as cluster:
        node, ceremony = cluster.servers[0], Ceremony(cluster, people, directory / "controller")
        plan = Plan(
            "test", [Operator(operator["name"], operator["pgp_key_file"], 1) for operator in ceremony.operators], 2, "alice"
        )
        wanted = new_keys.request(plan, product, ceremony.homes("alice"))
        converted = holder.answer({"do": "convert", "snapshot": str(snapshot), "socket": str(node.socket), **wanted})
        assert converted["problem"] == ""
        new_bundle = new_keys.bundle_of(plan, converted)
        bundle.write(ceremony.bundle_file, new_bundle.render())
        token = root_token.decrypt(new_bundle, ceremony.homes("alice")).reveal()
        if product == products.VAULT:
            client(cluster, token).write("sys/audit/new", {"type": "file", "options": {"file_path": str(log)}})
        adoption.adopt(client(cluster, token), target, converted["tokens"])
        yield SimpleNamespace(
            cluster=cluster,
            audit_log=log,
            ceremony=ceremony,
            converted=converted,
            root=client(cluster, token),
            service=Configured(cluster, old.provider, POLICIES, token),
        )


@pytest.fixture(scope="module")
def old(tmp_path_factory, authority):
    provider = Provider()
    login = {"jwt_validation_pubkeys": [provider.public_key], "bound_issuer": ISSUER}
    with old_server(tmp_path_factory.mktemp("old"), authority, provider, login, 300) as old_service:
        cluster, tokens, root = (
            old_service.cluster,
            old_service.tokens,
            client(old_service.cluster, old_service.tokens["root"]),
        )
        root.write("sys/policies/acl/migration", {"policy": (REPOSITORY / "files/migration-token.hcl").read_text()})

        def child(parent, **settings):
            return client(cluster, parent).write("auth/token/create", settings)["auth"]["client_token"]

        jwt = provider.token("ada@egi.eu", azp="portal", entitlements=[old_vault.ENTITLEMENT])
        tokens["second root"] = child(tokens["root"])
        tokens["reader"] = child(tokens["root"], policies=["migration"])
        tokens["job"] = child(tokens["second root"], policies=["job"], ttl="1h")
        tokens["ada"] = root.write("auth/jwt/login", {"jwt": jwt, "role": "member"})["auth"]["client_token"]
        tokens["locker"] = child(tokens["ada"], policies=["default"], ttl="1h", renewable=False, num_uses=50)
        client(cluster, tokens["locker"]).write("cubbyhole/db", {"password": "in the locker"})
        yield old_service
