"""An old HashiCorp Vault, and a copy of it on a new server."""

import os
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration.holder import Holder
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.local import LocalServer
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import Plan
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import adoption, new_keys, old_service
from testkit.inventories import Inventory
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.configured import OPERATOR, Configured, Provider
from testkit.local.servers import LOOPBACK, Cluster, server_binary
from testkit.paths import ROOT
from testkit.stand_ins import old_vault
from testkit.system_programs import need
from testkit.waiting import wait_for

POLICIES = ROOT / "files/policies"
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
class OldVault:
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
        yield OldVault(cluster, provider, first["keys_base64"], {"root": first["root_token"]}, stored)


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


def is_forbidden(server, method, path, body=None):
    with pytest.raises(RefusedError) as error:
        server.request(method, path, body)
    return error.value.status == 403


def declaration(provider, authority, product, **changes):
    variables = {
        "vault_product": product.name,
        "vault_server_declared_audit_devices": [],
        "vault_config_issuer": provider.issuer,
        "vault_config_issuer_ca_file": str(authority.ca_file),
        "vault_config_operators": [{"name": "alice", "subject": OPERATOR}],
        "vault_config_web_client_secret": "correct horse",
        "vault_config_portals": [],
        "vault_config_service_accounts": [],
        "vault_config_login_rate": 500,
        "vault_peer_addresses": [LOOPBACK],
    }
    role = Inventory("lab", **variables | changes).templar("vault-iisas", "vault_config")
    return role.template(trust_as_template("{{ __vault_config_declared }}"))
