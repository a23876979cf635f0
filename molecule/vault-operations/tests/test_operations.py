"""One cluster of HashiCorp Vault goes through the operations, and a user's secret stays readable at each node."""

import hashlib
import json
import subprocess

import pytest

from testkit.lab.checkin import Checkin
from testkit.lab.personas import Personas
from testkit.paths import ROOT
from testkit.waiting import wait_for

NAME, SECRET = "vault.services.lab.test", {"password": "correct horse"}


class VaultCluster:
    """A Vault cluster, and the variables that select its version in each playbook run."""

    def __init__(self, lab):
        self.lab, self.path = lab, f"secrets/users/{Checkin(lab).people['ada']}/mine"
        self.select("vault-1.21.3")

    def select(self, folder):
        binary = ROOT / ".cache" / folder / "bin/vault"
        self.variables = {
            "vault_product": "vault",
            "vault_version": subprocess.check_output([binary, "version"], text=True).split()[1].strip("v,"),
            "vault_server_source": "file",
            "vault_server_file": str(binary),
            "vault_server_checksum": hashlib.sha256(binary.read_bytes()).hexdigest(),
            "vault_cluster_gnupg_homes": self.lab.keyrings(),
        }

    def play(self, playbook, **options):
        self.lab.play(f"{playbook}.yml", "-e", json.dumps(self.variables | options), jwt=Checkin(self.lab).token("alice"))

    def site_of_the_name(self):
        address = self.lab.ssh("ns-ifca", f"dig +short @{self.lab.addresses['ns-ifca']} {NAME}").strip()
        return next((node.removeprefix("vault-") for node in self.lab.nodes if self.lab.addresses[node] == address), "")

    def assert_served(self, *nodes):
        for node in nodes or self.lab.nodes:
            wait_for(
                lambda node=node: self.lab.api(node, "GET", self.path, token=self.token).body.get("data") == SECRET,
                60,
                f"the secret at {node}",
            )


@pytest.fixture(scope="module")
def service(lab):
    deployed = VaultCluster(lab)
    for part in ("vault", "config", "backup", "failover"):
        deployed.play(f"deploy/{part}")
    deployed.token = Personas(lab).login("ada", "personal")
    assert lab.api(lab.active(), "PUT", deployed.path, SECRET, token=deployed.token).status == 204
    wait_for(deployed.site_of_the_name, 120, "the name to be at a site")
    return deployed


def test_upgrade_installs_the_new_version_on_all_nodes(lab, service):
    service.select("vault-1.21.4")
    service.play("operate/upgrade_cluster")
    versions = {lab.api(node, "GET", "sys/health").body["version"] for node in lab.nodes}
    assert versions == {service.variables["vault_version"]}
    service.assert_served()


def test_drain_moves_the_generic_name_and_the_leadership_to_other_sites(lab, service):
    site = lab.active().removeprefix("vault-")
    service.play("operate/drain_site", site=site)
    assert site not in (service.site_of_the_name(), lab.active().removeprefix("vault-"))
    service.play("operate/restore_site", site=site)
    service.assert_served()


def test_rekey_creates_new_shares_that_unseal_a_rebooted_node(lab, service):
    old = lab.clear_shares()
    service.play("operate/rekey", vault_cluster_rekey_anew=True)
    assert set(lab.clear_shares()).isdisjoint(old)
    lab.reboot(lab.active())
    service.play("operate/unseal")
    service.assert_served()


def test_a_lost_site_fails_over_and_can_be_replaced(lab, service):
    site = service.site_of_the_name()
    lab.lose(f"vault-{site}")
    wait_for(lambda: service.site_of_the_name() not in ("", site), 120, "the name to move")
    service.assert_served(f"vault-{service.site_of_the_name()}")

    lab.install(f"vault-{site}")
    service.play("operate/replace_site", remove=f"vault-{site}")
    service.assert_served()
