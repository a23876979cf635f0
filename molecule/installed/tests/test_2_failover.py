"""The service of test_1_first_runs.py gets its failover, and works in a cloud's network."""

import json
import re
import socket
from itertools import permutations

import pytest

from testkit.lab import backups, cloud_init
from testkit.lab.checkin import Checkin
from testkit.lab.cloud import JUMP_HOST, PRIVATE, CloudLab
from testkit.lab.controller import Controller
from testkit.lab.elections import make_active
from testkit.lab.hosts import Lab
from testkit.lab.new_operators import ALIAS, BEHIND_NAT, NAME, VO, assert_all_is_well
from testkit.lab.user_vm import Account
from testkit.waiting import wait_for


@pytest.mark.usefixtures("controller")
def test_the_simulated_cloud_has_ipv6_and_nat_without_hairpinning(lab: CloudLab) -> None:
    def ssh_client(node: str, target: str) -> str:
        """Return the source address of a connection to the SSH server of a target; empty if there is none."""
        script = f"import socket; print(socket.create_connection(('{target}', 22), 5).getsockname()[0])"
        return lab.ssh(node, "python3 -", stdin=script, check=False).strip()

    floating = lab.addresses[BEHIND_NAT]
    assert ssh_client(BEHIND_NAT, floating) == ""
    assert ssh_client(BEHIND_NAT, lab.addresses["vault-iisas"]) == PRIVATE
    assert ssh_client("vault-iisas", floating) == lab.addresses["vault-iisas"]
    for node, other in permutations(lab.nodes, 2):
        assert ssh_client(node, f"{other}.lab.test") == lab.ipv6(node)
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection((floating, 22), 30)


def test_one_more_run_adds_the_failover(lab: Lab, controller: Controller) -> None:
    controller.set(
        endpoint_failover_dyndns_url="https://dyndns-iisas.lab.test/nic/update",
        endpoint_failover_dyndns_ca_file="{{ vault_cluster_ca_file }}",
        endpoint_failover_dns_servers=[{"name": name, "address": lab.addresses[name]} for name in ("ns-iisas", "ns-ifca")],
        endpoint_secrets={NAME: controller.encrypt(lab.secret(f"dyndns/{NAME}.secret").strip())},
    )
    assert len(controller.variables) <= 20

    controller.play("site", password=True, jwt=Checkin(lab).token("alice"))

    assert_all_is_well(lab, controller)
    controller.play("operate.show_drift", jwt=Checkin(lab).token("alice"))


def test_the_status_waits_for_a_slow_jump_host(controller: Controller) -> None:
    config = controller.home / "ssh-config"
    slow = f"ProxyCommand sh -c 'sleep 6; exec ssh -F {config} -W %h:%p {JUMP_HOST}.lab.test'"
    (controller.home / "slow").write_text(f"Host {BEHIND_NAT}.lab.test\n{slow}\n{config.read_text()}")
    options = {"ansible_ssh_common_args": f"-F {controller.home}/slow", "ansible_control_path": "none"}

    run = controller.run("operate.show_status", "-e", json.dumps(options))

    assert re.search(rf"{BEHIND_NAT} +ifca +(active|standby)", run.output), run.output[-3000:]


def test_backups_arrive_everywhere_while_the_node_behind_nat_is_active(lab: Lab, controller: Controller, jwt: str) -> None:
    make_active(lab, jwt, ["vault-infn", BEHIND_NAT])  # so that vault-infn is not paused, and keeps the generic name
    make_active(lab, jwt, [BEHIND_NAT])

    for sender in lab.nodes:
        backups.take(lab, sender)

    controller.play("deploy.verify")
    assert_all_is_well(lab, controller)
    assert lab.active() == BEHIND_NAT


def test_a_vm_gets_the_secret_of_a_vo_also_after_a_site_was_killed(lab: Lab, controller: Controller) -> None:
    def address() -> str:
        return lab.ssh("vm", f"getent ahostsv4 {ALIAS}", check=False).partition(" ")[0]

    cloud_init.install(lab)
    # podman writes this file at each start.
    lab.ssh(cloud_init.VM, "echo 'f+ /etc/resolv.conf - - - - nameserver 127.0.0.1' > /etc/tmpfiles.d/resolver.conf")
    wait_for(lambda: address() == lab.addresses["vault-infn"], 120, "the alias to lead to the first candidate")
    ada = Account(lab, "vm")
    login = {"VAULT_TOKEN": ada.log_in_for_vo("ada", VO), "APPLICATION": cloud_init.APPLICATION}
    ada.run(f"fedcloud secret put --vo {VO} app/db password=correct-horse", login)
    ca = "/usr/local/share/ca-certificates/secret-management-service*.crt"
    options = f"--service app --cloud-config app.yml --ca-file {ca}"
    ada.run(f'echo "$APPLICATION" > app.yml; secrets-for-vm secrets/vos/{VO}/app/db {options} > user-data', login)
    assert cloud_init.first_boot(lab, ada.run("cat user-data")) == "active"
    assert lab.ssh(cloud_init.VM, "cat /run/app-has") == "correct-horse"

    assert lab.active() == BEHIND_NAT
    lab.lose("vault-infn")

    wait_for(lambda: address() == lab.addresses[BEHIND_NAT], 120, "the name to move to the floating address")
    assert lab.ssh("vm", f"dig +short CNAME {ALIAS}").strip() == f"{NAME}."
    through_alias = login | dict.fromkeys(("FEDCLOUD_VAULT_ENDPOINT", "VAULT_ADDR"), f"https://{ALIAS}")
    assert "correct-horse" in ada.run(f"fedcloud secret get --vo {VO} app/db password", through_alias)


def test_ansible_warns_of_no_deprecation_and_no_missing_group(controller: Controller) -> None:
    assert controller.warnings() == []
