"""Auto-unseal is turned on, hosts reboot, disks are stolen, it is turned off and on, and two sites are lost and return.

The tests follow each other on the same hosts.
"""

import json
import time
from collections.abc import Iterator

import pytest

from testkit.lab import backups
from testkit.lab.checkin import Checkin
from testkit.lab.faults import Faults
from testkit.lab.hosts import Lab, Run
from testkit.lab.operator_shell import paste_on
from testkit.manual import Page, typed
from testkit.waiting import happens_within, wait_for

REKEY, RECOVER, STATUS = "operate/rekey.yml", "operate/recover_quorum.yml", "operate/show_status.yml"
ON = {"auto_unseal_enabled": True, "auto_unseal_risk_accepted": True, "endpoint_failover_dyndns_url": ""}
NO_BACKUP = ("-e", "vault_cluster_rekey_backup=false")  # the restored data may lack the backup job's credentials
SURVIVOR, *LOST = "vault-infn", "vault-iisas", "vault-ifca"
SECRET = {"password": "written before the reboots"}
KEY = "/var/lib/auto-unseal/key.json"
KEY_OFFER = 120  # seconds for which the server offers a new encryption key to its standbys
CLEAR_SHARES = """
from pathlib import Path
from secrets_node.programs.auto_unseal import __main__, node_key, settings
found = settings.Settings.load(Path("/etc/auto-unseal/settings.json"))
key, messages = __main__.own_shares(found)
with node_key.opened(found, key, found.peers) as home:
    print(*(node_key.decrypt(home, each) for each in messages))
"""


class Scenario:
    """The lab with an inventory that the tests change."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.faults, self.checkin = lab, Faults(lab), Checkin(lab)
        self.path = f"secrets/users/{self.checkin.people['ada']}/vm"

    def run(self, playbook: str, *options: str, operators: int = 2, **variables: object) -> Run:
        homes = self.lab.keyrings(("alice", "bob")[:operators])
        given = json.dumps(ON | {"vault_cluster_gnupg_homes": homes} | variables)
        return self.lab.run(playbook, "-e", given, *options, jwt=self.checkin.token("alice"))

    def play(self, playbook: str, *options: str, operators: int = 2, **variables: object) -> Run:
        run = self.run(playbook, *options, operators=operators, **variables)
        assert run.returncode == 0, run.output[-6000:]
        return run

    def power(self, command: str, *nodes: str) -> float:
        """Kill or start several hosts together. Return the monotonic time just before the command."""
        began = time.monotonic()
        self.lab.podman(command, *map(self.faults.container, nodes))
        for node in nodes if command == "start" else ():
            self.faults.announce(node)
        return began

    def reboot(self, *nodes: str) -> float:
        self.power("kill", *nodes)
        return self.power("start", *nodes)

    def serves(self, node: str, token: str) -> bool:
        """Return whether a user can read the old secret and write a new one."""
        read = self.lab.api(node, "GET", self.path, token=token).body.get("data")
        return read == SECRET and self.lab.api(node, "PUT", f"{self.path}-new", SECRET, token=token).status == 204

    def login(self) -> str:
        response = self.lab.api(self.lab.active(), "POST", "auth/jwt/login", {"jwt": self.checkin.token("ada")})
        return str(response.body["auth"]["client_token"])

    def as_operator(self, node: str, path: str) -> int:
        """Log in, and send a PUT request. Return its HTTP status."""
        login = self.lab.api(node, "POST", "auth/jwt/login", {"jwt": self.checkin.token("alice"), "role": "operator"})
        return self.lab.api(node, "PUT", path, token=login.body.get("auth", {}).get("client_token", "")).status

    def journal(self, host: str, unit: str = "auto-unseal") -> str:
        """Return what a unit has logged since its last start."""
        start = f"_SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID {unit})"
        return self.faults.inside(host, f"journalctl --no-pager --output=cat {start}", check=False)

    def stays_sealed(self, node: str, why: str) -> None:
        wait_for(lambda: why in self.journal(node), 120, f"{node} to log '{why}'")
        time.sleep(15)  # longer than auto_unseal_patience
        assert self.faults.inside(node, "curl -s --unix-socket /run/openbao/openbao.sock http://x/v1/sys/seal-status").count(
            '"sealed":true'
        )

    def keep_backup(self, name: str) -> None:
        backups.take(self.lab, SURVIVOR)
        made = max(backups.verified(self.lab), key=lambda each: each["taken"])
        source = f"{self.faults.container(made['host'])}:/var/backups/secrets/{made['name']}"
        self.lab.podman("cp", source, str(self.lab.state / f"{name}.backup"))

    def opens(self, node: str, key: str) -> bool:
        """Return whether a key file can be decrypted from the address of a node."""
        with_key = f"cp {KEY} /run/own.json && cat > {KEY} && auto-unseal test; mv /run/own.json {KEY}"
        return "can decrypt" in self.lab.ssh(node, with_key, stdin=key)


@pytest.fixture(scope="module")
def scenario(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Scenario]:
    with lab.own_inventory(tmp_path_factory.mktemp("inventory")):
        yield Scenario(lab)


def test_auto_unseal_is_refused_until_the_risk_is_accepted(scenario: Scenario, lab: Lab) -> None:
    assert lab.api(lab.active(), "PUT", scenario.path, SECRET, token=scenario.login()).status == 204

    run = scenario.run(REKEY, auto_unseal_risk_accepted=False)

    assert (run.returncode != 0, run.changes) == (True, [])
    assert "one operator alone, can generate a root token and decrypt backups" in run.text


def test_a_rekey_enables_auto_unseal_without_a_restart(scenario: Scenario, lab: Lab) -> None:
    servers = [scenario.faults.server_pid(node) for node in lab.nodes]
    assert "would get auto-unseal keys" in scenario.play(REKEY, "--check").text

    assert "hold 2 shares each, and unseal themselves" in scenario.play(REKEY).text

    assert [scenario.faults.server_pid(node) for node in lab.nodes] == servers
    assert scenario.play("deploy/vault.yml").changes == []
    assert scenario.play(REKEY, "--check").changes == []
    for node in lab.nodes:
        session = Page("docs/auto-unseal.md").block("auto-unseal status", {"vault-infn": node})
        assert paste_on(lab, node, typed(session)) == session.partition("\n")[2]
        assert lab.ssh(node, "ss -Hltn sport = :80") == ""


def test_users_are_served_after_all_hosts_reboot_at_once(
    scenario: Scenario, lab: Lab, capsys: pytest.CaptureFixture[str]
) -> None:
    token = scenario.login()

    booted = scenario.reboot(*lab.nodes)

    wait_for(lambda: any(scenario.serves(node, token) for node in lab.nodes), 300, "a node that serves")
    with capsys.disabled():
        print(f"\nAll three hosts rebooted: users were served {time.monotonic() - booted:.1f} s after the boot.")
    scenario.faults.await_all_serving(120)
    released = "".join(scenario.journal(node, "auto-unseal-tang") for node in lab.nodes)
    assert [released.count(f"Released the key of {node} to {lab.addresses[node]}") for node in lab.nodes] == [1, 1, 1]
    search = Page("docs/runbooks/stolen-disk.md").block("auto-unseal-tang", {"2026-12-01": "yesterday"})
    found = [lab.ssh(member, search, check=False) for member in ("vault-iisas", "vault-infn")]
    assert "Released the key of vault-ifca" in "".join(found)


def test_no_share_of_a_node_is_left_on_a_host(scenario: Scenario, lab: Lab) -> None:
    program = "PYTHONPATH=/usr/local/lib/auto-unseal python3 -B -"
    shares = [share for node in lab.nodes for share in lab.ssh(node, program, stdin=CLEAR_SHARES).split()]

    assert len(set(shares)) == 6
    assert [
        lab.secrets_on_host(node, shares) + lab.ssh(node, "find /run/auto-unseal -name '*.key'") for node in lab.nodes
    ] == [""] * 3


def test_a_rebooted_node_unseals_itself_while_another_site_is_down(
    scenario: Scenario, lab: Lab, capsys: pytest.CaptureFixture[str]
) -> None:
    token = scenario.login()
    scenario.power("kill", "vault-iisas")

    booted = scenario.reboot("vault-ifca")

    wait_for(lambda: scenario.serves("vault-ifca", token), 300, "the second site to serve")
    with capsys.disabled():
        print(f"\nOne site dead, a second rebooted: users were served {time.monotonic() - booted:.1f} s after the boot.")
    scenario.power("start", "vault-iisas")
    scenario.faults.await_all_serving(120)


def test_a_copy_of_a_disk_at_another_address_stays_sealed(scenario: Scenario, lab: Lab) -> None:
    copy, image = "vault-lip", f"localhost/{lab.resource}-stolen"
    lab.podman("commit", "--quiet", scenario.faults.container("vault-ifca"), image)
    try:
        lab.podman(
            *("run", "--detach", "--systemd=always", "--privileged", f"--name={scenario.faults.container(copy)}"),
            *(f"--label=egi-secrets.lab={lab.resource}", f"--network={lab.resource}", f"--ip={lab.addresses[copy]}", image),
        )
        scenario.stays_sealed(copy, "does not recognise this node's address")
        assert "did not decrypt the key" in scenario.faults.inside(
            copy, "PYTHONPATH=/usr/local/lib/auto-unseal python3 -B - 2>&1", stdin=CLEAR_SHARES, check=False
        )
        assert f"Refused {lab.addresses[copy]}, which is not a member" in scenario.journal(SURVIVOR, "auto-unseal-tang")
    finally:
        lab.lose(copy)
        lab.podman("rmi", image)


def test_a_server_that_its_checker_stopped_stays_sealed_after_a_reboot(scenario: Scenario, lab: Lab) -> None:
    slow_disk = "sed -i '2i while [ -e /dev/shm/slow ]; do sleep 1; done' /usr/local/sbin/auto-unseal"
    fence = "mkdir -p /run/endpoint-failover && systemctl start --no-block endpoint-failover-fence"
    lab.ssh("vault-ifca", f"touch /dev/shm/slow && {slow_disk} && {fence}")
    wait_for(lambda: scenario.faults.health("vault-ifca") == 0, 60, "the stop of the server, although the hold hangs")
    held = "rm -f /dev/shm/slow; ls /var/lib/auto-unseal"
    wait_for(lambda: "hold.fenced" in lab.ssh("vault-ifca", held), 60, "the hold")

    scenario.reboot("vault-ifca")

    scenario.stays_sealed("vault-ifca", "its checker stopped the server")
    assert "vault-ifca does not unseal itself, because its checker stopped" in scenario.run(STATUS).text
    scenario.play("operate/unseal.yml")
    assert "unseals itself after a restart" in lab.ssh("vault-ifca", "auto-unseal status")


def test_one_operator_updates_and_reboots_all_hosts(scenario: Scenario, lab: Lab) -> None:
    run = scenario.play("operate/update_hosts.yml", operators=1, vault_server_max_request_size=2_000_000)

    assert "3 of 3 nodes were restarted" in run.text
    assert "NOT FINISHED" not in run.text


def test_one_operator_upgrades_the_cluster(scenario: Scenario) -> None:
    assert "3 of 3 nodes were restarted" in scenario.play("operate/upgrade_cluster.yml", operators=1).text
    assert "times in the last hour. Find out why it restarts" in scenario.run(STATUS).text


def test_the_key_on_a_stolen_disk_is_revoked(scenario: Scenario, lab: Lab) -> None:
    revoke, stolen = "operate/revoke_node_key.yml", lab.ssh("vault-ifca", f"cat {KEY}")
    assert scenario.opens("vault-ifca", stolen)
    assert "NOT revoked at vault-infn" in scenario.run(revoke, "-e", "node=vault-ifca", "--limit", "vault-iisas").text
    assert (
        "its tang still has the stolen keys" in scenario.play(revoke, "-e", "node=vault-ifca", "--limit", "!vault-ifca").text
    )

    scenario.play(revoke, "-e", "node=vault-ifca")

    assert "can decrypt" not in lab.ssh("vault-ifca", f"cat > {KEY}; auto-unseal test", stdin=stolen, check=False)
    scenario.play(REKEY)
    assert json.loads(stolen)["fingerprint"] not in {share["fingerprint"] for share in lab.bundle()["shares"]}
    scenario.reboot("vault-ifca")
    scenario.faults.await_all_serving(120)


def test_the_tang_keys_of_a_replaced_host_are_deleted(scenario: Scenario, lab: Lab) -> None:
    listing = "ls /var/lib/auto-unseal/tang/vault-iisas"
    old = {name for node in (SURVIVOR, "vault-ifca") for name in lab.ssh(node, listing).split()}
    lab.lose("vault-iisas")
    lab.install("vault-iisas")

    run = scenario.play("operate/replace_site.yml", "-e", "remove=vault-iisas")

    assert "Then run egi.secrets.operate.rekey" in run.text
    assert len(old) == 4
    assert old.isdisjoint(name for node in (SURVIVOR, "vault-ifca") for name in lab.ssh(node, listing).split())
    scenario.play(REKEY)
    assert "unseals itself after a restart" in lab.ssh("vault-iisas", "auto-unseal status")


@pytest.mark.long
def test_operators_restore_a_backup_with_shares_of_nodes(scenario: Scenario, lab: Lab) -> None:
    backup = "with-nodes"
    scenario.play("deploy/backup.yml")
    scenario.keep_backup(backup)
    for node in lab.nodes:
        lab.ssh(node, "systemctl stop openbao && find /var/lib/openbao -mindepth 1 -delete")

    scenario.play("operate/restore_cluster.yml", "-e", f"backup={lab.state / backup}.backup", "-e", "accept_data_loss=true")

    assert scenario.serves(lab.active(), scenario.login())
    scenario.play(REKEY, *NO_BACKUP)
    scenario.reboot("vault-ifca")
    scenario.faults.await_all_serving(120)


def test_rekeys_disable_and_enable_auto_unseal(scenario: Scenario, lab: Lab) -> None:
    assert "The nodes hold no shares any more" in scenario.play(REKEY, *NO_BACKUP, auto_unseal_enabled=False).text

    assert [share["operator"] for share in lab.bundle()["shares"]] == ["alice", "bob", "carol"]
    left = "find /etc /run /usr/local /var/lib -name '*auto-unseal*'; ss -Hltn sport = :8210"
    assert [lab.ssh(node, left) for node in lab.nodes] == [""] * 3
    assert "hold 2 shares each, and unseal themselves" in scenario.play(REKEY, *NO_BACKUP).text


# No node may join after this test, because it could load the key from before the rotation.
def test_a_node_that_is_elected_without_the_encryption_key_restarts_and_unseals_itself(scenario: Scenario, lab: Lab) -> None:
    token, active = scenario.login(), lab.active()
    absent, other = (node for node in lab.nodes if node != active)
    scenario.power("kill", absent)
    assert scenario.as_operator(active, "sys/rotate/keyring") in (200, 204)
    time.sleep(KEY_OFFER + 5)  # only a root token could see the end of the offer
    scenario.power("start", absent)
    scenario.faults.await_all_serving(120)
    scenario.power("kill", other)

    def has_sealed_itself() -> bool:
        scenario.as_operator(active, "sys/step-down")
        return happens_within(lambda: "error performing key upgrades" in lab.ssh(absent, "journalctl -u openbao"), 15)

    wait_for(has_sealed_itself, 120, f"{absent} to be elected")

    assert happens_within(lambda: scenario.serves(absent, token), 180), scenario.journal(absent)
    assert scenario.journal(absent).count("Restarted the server") == 1
    assert "allowed" in lab.ssh(absent, "ls /var/lib/auto-unseal").split()
    scenario.power("start", other)
    scenario.faults.await_all_serving(120)


def test_recovery_requires_confirmation_that_all_lost_sites_are_isolated(scenario: Scenario, lab: Lab) -> None:
    scenario.power("kill", *LOST)
    lab.name_hosts(vault=[SURVIVOR], spare=LOST)
    wait_for(lambda: scenario.faults.health(SURVIVOR) != 200, 60, "the loss of the quorum")
    lost = ("-e", f"lost={','.join(LOST)}")

    refused = scenario.run(RECOVER, *lost, "-e", f"fenced={LOST[0]}")

    assert (refused.returncode != 0, refused.changes) == (True, [])
    assert f"Then add -e fenced={','.join(LOST)}" in refused.text
    assert "have a threshold of valid shares" in scenario.play(RECOVER, *lost, "-e", f"fenced={','.join(LOST)}").text
    assert lab.ssh(SURVIVOR, "ls /var/lib/auto-unseal/tang") == ""


def test_both_lost_sites_return_and_stay_sealed(scenario: Scenario, lab: Lab) -> None:
    scenario.power("start", *LOST)

    for node in LOST:
        scenario.stays_sealed(node, f"{SURVIVOR} does not recognise this node's address")
    scenario.power("kill", SURVIVOR)
    scenario.reboot(*LOST)
    for node in LOST:
        scenario.stays_sealed(node, "it is no longer a member")
    scenario.power("kill", *LOST)
    scenario.power("start", SURVIVOR)
    scenario.stays_sealed(SURVIVOR, "No other member can decrypt its key")
    scenario.play("operate/unseal.yml")
    assert scenario.serves(SURVIVOR, scenario.login())


def test_a_rekey_makes_the_shares_on_the_lost_disks_useless(scenario: Scenario, lab: Lab) -> None:
    before = lab.bundle()["shares"]
    assert "The nodes hold no shares any more" in scenario.play(REKEY).text, "one member cannot unseal itself"
    assert [share for share in lab.bundle()["shares"] if share in before] == []
