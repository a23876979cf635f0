"""The lab has the difficulties of real sites, so that the other scenarios are tested against them."""

import os
import subprocess
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.x509.oid import ExtendedKeyUsageOID

from testkit.lab.hosts import Lab
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.waiting import wait_for

SHORTEST_ROUND_TRIP_MS = 25


def await_delay(lab: Lab) -> None:
    """Wait for the delay between all sites. Only its lower bound is checked, because a busy machine adds to it."""
    wait_for(lambda: min(lab.round_trips().values()) >= SHORTEST_ROUND_TRIP_MS, 30, "the delay between all sites")


def test_no_node_is_in_utc(lab: Lab) -> None:
    offsets = [lab.ssh(node, "date --date=2026-01-01 +%z").strip() for node in lab.nodes]
    assert offsets == ["+0100", "+0100", "-0300"]


def test_one_node_resolves_its_own_name_to_loopback(lab: Lab) -> None:
    addresses = {node: lab.ssh(node, f"getent hosts {node}.lab.test").split()[0] for node in lab.nodes}
    assert addresses == {node: lab.addresses[node] for node in lab.nodes} | {"vault-infn": "127.0.1.1"}


def test_ansible_needs_sudo(lab: Lab, tmp_path: Path) -> None:
    playbook = tmp_path / "who.yml"
    playbook.write_text("[{hosts: vault-infn, gather_facts: false, become: true, tasks: [command: printenv SUDO_USER]}]")
    assert "stdout: debian" in lab.play(str(playbook), "--verbose").text
    assert "Permission denied" in lab.run(str(playbook), "-e", "ansible_user=root").text


@pytest.mark.parametrize("node", Lab.nodes)
def test_certificates_are_for_servers_only(lab: Lab, node: str) -> None:
    certificate = x509.load_pem_x509_certificate((lab.state / f"tls/{node}.crt").read_bytes())
    usage = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    assert list(usage) == [ExtendedKeyUsageOID.SERVER_AUTH]


@pytest.mark.parametrize("pattern", ["tls/vault-*.key", "dns/*.key", "dyndns/*.secret", "web-client-secret"])
def test_secrets_of_the_inventory_are_encrypted(lab: Lab, pattern: str) -> None:
    assert {path.read_text().partition(";")[0] == "$ANSIBLE_VAULT" for path in lab.state.glob(pattern)} == {True}


def test_the_sites_have_a_network_delay_between_them(lab: Lab) -> None:
    assert not lab.delay(True), "LAB_DELAY did not switch the delay on"
    await_delay(lab)


def test_the_network_delay_survives_a_power_cut(lab: Lab) -> None:
    lab.reboot("vault-ifca")
    await_delay(lab)


def test_the_network_delay_survives_the_loss_of_all_nodes(lab: Lab) -> None:
    for node in lab.nodes:
        lab.lose(node)
    lab.install(":".join(lab.nodes))
    await_delay(lab)


def test_the_network_delay_can_be_switched_off_and_on(lab: Lab) -> None:
    bridge = lab.podman("network", "inspect", "--format", "{{.NetworkInterface}}", lab.resource).strip()
    values = {"egi-secrets-lab": lab.resource, ".lab/lab": lab.state, "sudo": "sudo" if os.geteuid() else ""}
    turn_on = Page("docs/lab.md").block("delay-sites", values)

    subprocess.run(["bash", "-c", turn_on.replace(" on ", " off ")], cwd=ROOT, check=True)
    assert list(Path("/sys/class/net").glob(f"{bridge}s*")) == []
    assert lab.ssh("vault-ifca", f"ssh-keyscan -t ed25519 {lab.addresses['vault-iisas']}")

    subprocess.run(["bash", "-c", turn_on], cwd=ROOT, check=True)
    await_delay(lab)
