"""The runbooks for emergencies, above all "A site is down". Each test continues from the state of the one before."""

import json
import re
import ssl
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path
from secrets import token_hex

import pytest

from testkit.lab import backups
from testkit.lab.checkin import Checkin
from testkit.lab.elections import make_active
from testkit.lab.faults import SEALED, SITES, Faults
from testkit.lab.hosts import Lab, at_task, leaks
from testkit.lab.operator_shell import paste
from testkit.manual import Page, filled_in
from testkit.waiting import wait_for

NODE, OTHERS = "vault-ifca", ("vault-iisas", "vault-infn")
NAME = "vault.services.lab.test"
KEY_OFFER = 120  # seconds for which the server offers a new encryption key to its standbys
OPERATORS = Page("docs/runbooks/operators.md")
REVOKE_ROOT = Page("docs/runbooks/generate-root.md").section("Revoke the first token")
LOST_MOUNT = Page("docs/runbooks/restore-secrets.md").section("A mount was deleted")
DAMAGED_NODE = Page("docs/runbooks/damaged-node.md")
RESTORE = Page("docs/runbooks/restore-cluster.md")
# What a node stores about the other members.
PEERS = """cd /etc/secrets-backup; cat known_hosts .ssh/authorized_keys /etc/openbao/firewall.nft
grep -E '"(members|receivers|audit_days)"' settings.json"""


@dataclass
class EditedLab:
    """The lab, with the changes that the operators have made to its inventory."""

    lab: Lab
    directory: Path
    variables: dict = field(default_factory=dict)
    rotated: float = 0.0

    def run(self, playbook, *arguments):
        with self.lab.brief():
            run = self.lab.run(playbook, "-e", json.dumps(self.variables), *arguments, jwt=Checkin(self.lab).token("alice"))
        print(run.output)
        return run

    def play(self, playbook, *arguments):
        run = self.run(playbook, *arguments)
        assert run.returncode == 0, run.output[-6000:]
        return run

    def play_without(self, hosts, playbook, *arguments):
        """Run a playbook while `hosts` are down. Assert that it succeeds elsewhere, and lists them as not reached."""
        run = self.run(playbook, *arguments)
        assert (run.returncode, run.recap("failed")) == (4, 0), run.output[-6000:]
        assert run.last_message.startswith(f"NOT REACHED: {', '.join(hosts)}."), run.output[-3000:]
        return run

    def paste(self, commands, exit_code=0):
        run = paste(self.lab, commands, self.directory, self.variables)
        assert run.returncode == exit_code, run.output[-6000:]
        return run

    def log_in(self, person, role):
        return self.lab.api(
            self.lab.active(), "POST", "auth/jwt/login", {"jwt": Checkin(self.lab).token(person), "role": role}
        )

    def wait_for_status(self, condition, what):
        wait_for(lambda: condition(self.run("operate/show_status.yml").text), 420, what)

    def power_off(self, site):
        self.lab.podman("kill", *map(Faults(self.lab).container, SITES[site]))
        self.lab.active()

    def secret(self, node, value=None):
        """Read a secret of a user, or write it."""
        checkin = Checkin(self.lab)
        token = self.lab.api(node, "POST", "auth/jwt/login", {"jwt": checkin.token("ada")}).body["auth"]["client_token"]
        return self.lab.api(node, "PUT" if value else "GET", f"secrets/users/{checkin.people['ada']}/a", value, token=token)


@dataclass
class Account:
    """The account of the operator Jo, which the commands of the runbook create and delete. `keys` has Jo's SSH keys."""

    lab: Lab
    keys: Path

    def create(self, key):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.keys / key], check=True)
        password = subprocess.check_output(["openssl", "passwd", "-6", key], text=True).strip()
        self._follow(OPERATORS.block("authorized_key", {"jo.pub": self.keys / f"{key}.pub", "$6$…": password}), 0)

    def delete(self, exit_code=0):
        self._follow(OPERATORS.block("userdel"), exit_code)

    def _follow(self, recipe, exit_code):
        on_nodes = filled_in(recipe, {"inventory all": "inventory vault"})  # the inventory has hosts that this lab lacks
        run = paste(self.lab, on_nodes, self.keys)
        assert (run.returncode, "FAILED" in run.output) == (exit_code, False), run.output

    def ssh(self, node, key, command):
        options = ("BatchMode=yes", "IdentitiesOnly=yes", f"UserKnownHostsFile={self.lab.state / 'ssh/known_hosts'}")
        login = ["ssh", "-F", "none", "-i", self.keys / key, *(f"-o{each}" for each in options)]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen([*login, f"jo@{self.lab.addresses[node]}", command], text=True, **streams)

    def becomes_root(self, node, key):
        return "uid=0" in self.ssh(node, key, f"echo {key} | sudo -S id").communicate()[0]

    def is_refused(self, node, key):
        return "Permission denied (publickey" in self.ssh(node, key, "true").communicate()[0]


@pytest.fixture(scope="module")
def account(lab, tmp_path_factory):
    account = Account(lab, tmp_path_factory.mktemp("keys"))
    account.create("old")
    return account


@pytest.fixture(scope="module")
def service(lab, account, tmp_path_factory):
    (lab.state / "only-core").touch()
    keyrings = lab.keyrings()
    service = EditedLab(lab, tmp_path_factory.mktemp("controller"), {"vault_cluster_gnupg_homes": keyrings})
    for part in ("config", "backup", "failover", "monitoring"):
        service.play(f"deploy/{part}.yml")
    service.power_off("ifca")
    return service


def operators_of_backups(lab, node):
    return json.loads(lab.ssh(node, f"cat {backups.SETTINGS}"))["operator_names"]


def serves_certificate_of_inventory(lab, node):
    return ssl.get_server_certificate((lab.addresses[node], 8200)) in (lab.state / f"tls/{node}.crt").read_text()


def test_the_runbook_revokes_the_first_root_token_after_an_interrupted_installation(lab, jwt, tmp_path):
    """This test is first, because a complete installation also revokes the token."""
    token = lab.root_token()
    killed = lab.kill_at("deploy/config.yml", at_task("Configure mounts, auth methods"), jwt=jwt)
    assert killed.returncode < 0, killed.output[-6000:]
    assert lab.api(lab.active(), "GET", "auth/token/lookup-self", token=token).status == 200

    run = paste(lab, REVOKE_ROOT.block("operate.revoke_root"), tmp_path)

    assert run.returncode == 0, run.output
    assert lab.api(lab.active(), "GET", "auth/token/lookup-self", token=token).status == 403


def test_encryption_key_rotation_reports_the_node_that_is_down(service):
    run = service.play("operate/rotate_encryption_key.yml")
    service.rotated = time.monotonic()

    assert NODE in run.text.partition("PLAY RECAP")[0]
    assert service.secret(OTHERS[0], {"written": "during the outage"}).status == 204


@pytest.mark.parametrize("playbook", ["rekey", "upgrade_cluster"])
def test_a_rekey_and_a_restart_are_refused(service, playbook):
    run = service.run(f"operate/{playbook}.yml")

    assert (run.returncode, run.recap("changed")) == (4, 0)
    assert f"Nothing was changed, because SSH cannot reach {NODE}" in run.text
    assert "continues with the other" not in run.text


def test_the_runbook_ends_the_ssh_session_of_an_operator_and_refuses_their_key(service, account):
    session = account.ssh(OTHERS[0], "old", "echo '@daily true' | crontab - && echo ready && sleep 600")
    assert "ready\n" in session.stdout

    account.delete(exit_code=4)

    session.communicate(timeout=60)
    assert all(account.is_refused(node, "old") for node in OTHERS)


def test_a_removed_operator_loses_the_login_and_new_backups_and_the_absent_node_keeps_its_keys(lab, service):
    before = [lab.ssh(node, PEERS) for node in OTHERS]
    assert service.log_in("carol", "operator").status == 200
    service.variables["lab_operators"] = ["alice", "bob"]

    run = service.paste(OPERATORS.block("deploy.backup"), exit_code=4)

    assert (run.recap("failed"), run.text.count(f"NOT REACHED: {NODE}.")) == (0, 2), run.output
    assert service.log_in("carol", "operator").status == 400
    assert [operators_of_backups(lab, node) for node in OTHERS] == [["alice", "bob"]] * 2
    assert [lab.ssh(node, PEERS) for node in OTHERS] == before
    assert all(f"receive {NODE}" in each for each in before)


def test_a_backup_is_taken_and_verified(lab, service):
    began = time.time()

    service.play("operate/take_backup.yml")

    stored = [each for node in OTHERS for each in json.loads(lab.ssh(node, "secrets-backup status"))["backups"]]
    assert any(each["verified"] and each["taken"] >= began for each in stored)


def test_site_yml_deploys_a_new_host_secret_to_the_reachable_nodes(lab, service):
    before, secret = [lab.ssh(node, PEERS) for node in OTHERS], token_hex(16)
    (lab.state / f"dyndns/{NAME}.secret").write_text(secret)

    run = service.play_without(SITES["ifca"], "site.yml")

    assert all(secret in lab.ssh(node, "cat /etc/endpoint-failover/dyndns/*") for node in OTHERS)
    assert [lab.ssh(node, PEERS) for node in OTHERS] == before
    assert leaks(run.output, [secret]) == []


def test_a_change_of_ca_is_refused(lab, service):
    files = {path: path.read_bytes() for path in (lab.state / "ca/ca.crt", lab.state / "ca/ca.key")}
    lab.play("lab/authority.yml", "-e", "trust=both")

    run = service.run("operate/rotate_tls.yml", "--limit", "!clients")

    for path, content in files.items():
        path.write_bytes(content)
    assert (run.returncode, run.recap("changed")) == (4, 0)
    assert "A change of CA needs every member" in run.text


def test_certificates_are_renewed(lab, service):
    lab.play("lab/certificates.yml", "-e", "only=vault")

    service.play_without([NODE], "operate/rotate_tls.yml", "--limit", "!clients")

    assert all(serves_certificate_of_inventory(lab, node) for node in OTHERS)


def test_the_account_is_deleted_on_the_returned_node_before_it_is_unsealed(lab, service, account):
    faults = Faults(lab)
    wait_for(lambda: time.monotonic() > service.rotated + KEY_OFFER, 2 * KEY_OFFER, "the offer of the key to end")
    faults.start_host("ns-ifca")
    lab.podman("start", faults.container(NODE))
    wait_for(lambda: faults.announce(NODE) or faults.health(NODE) == SEALED, 180, f"{NODE} to boot")
    wait_for(lambda: account.becomes_root(NODE, "old"), 120, f"SSH on {NODE}")

    account.delete()

    assert account.is_refused(NODE, "old")


def test_an_operator_who_gets_access_again_can_use_only_the_new_key(lab, account):
    account.create("new")

    assert [(account.becomes_root(node, "new"), account.is_refused(node, "old")) for node in lab.nodes] == [(True, True)] * 3
    assert lab.ssh(OTHERS[0], "crontab -l -u jo", check=False) == ""


def test_the_status_says_what_the_returned_node_has_missed(service):
    assert f"RESTART NEEDED: {NODE}." in service.play("operate/unseal.yml").text

    problems = (f"recipients on {NODE} are outdated", f"secrets on {NODE} are outdated", f"{NODE} cannot take over")
    service.wait_for_status(lambda text: all(each in text for each in problems) and "loss of 1" not in text, problems)


def test_the_runbook_brings_the_site_back(lab, service):
    def servers():
        return [lab.ssh(node, "systemctl show --property MainPID openbao") for node in OTHERS]

    before = servers()

    deployment = service.play("site.yml")
    service.play("operate/rotate_tls.yml", "--limit", "!clients")
    service.play("operate/upgrade_cluster.yml")

    assert f"RESTART NEEDED: {NODE}." in deployment.text
    assert operators_of_backups(lab, NODE) == ["alice", "bob"]
    assert serves_certificate_of_inventory(lab, NODE)
    assert servers() == before
    service.wait_for_status(lambda text: "loss of 1" in text and "outdated" not in text, "a repaired node")


def test_the_returned_node_can_become_active_and_has_the_writes_from_the_outage(lab, service, jwt):
    make_active(lab, jwt, [NODE])

    assert service.secret(NODE).body["data"] == {"written": "during the outage"}


def test_the_runbooks_restore_a_deleted_mount_on_the_same_hosts(lab, service):
    token = service.log_in("alice", "configurator").body["auth"]["client_token"]
    service.play("operate/take_backup.yml")
    # Fetched before the deletion, so that no scheduled backup is newer.
    listed = service.paste(RESTORE.block("grep -l", {"vault:backup": NODE})).output
    backup = {"20261218T120007Z-vault-infn": re.findall(r"(\S+)\.json", listed)[-1]}
    service.paste(RESTORE.block("-m fetch", backup | {"HOST": NODE}))
    assert lab.api(lab.active(), "DELETE", "sys/mounts/secrets", token=token).status == 204
    assert "ok sys/mounts/secrets" in service.paste(LOST_MOUNT.block("ask_audit")).text
    service.wait_for_status(lambda text: "was deleted" in text, "the report of the lost mount")

    for node in lab.nodes:
        lab.ssh(node, "bash", stdin=DAMAGED_NODE.block("The data is in"))
    service.paste(RESTORE.block("backup=$PWD", backup).rstrip() + " -e accept_data_loss=true")
    service.play("operate/unseal.yml")
    service.play("site.yml")
    for node in lab.nodes:
        lab.ssh(node, DAMAGED_NODE.section("Delete the old data").block())

    assert service.secret(NODE).body["data"] == {"written": "during the outage"}
    assert lab.api(lab.active(), "GET", "auth/token/lookup-self", token=token).status == 403
    service.wait_for_status(lambda text: "loss of 1" in text and "was deleted" not in text, "a restored service")


def test_site_yml_runs_without_the_first_node_the_primary_dns_server_and_the_dyndns_server(lab, service):
    service.power_off("iisas")
    service.variables["backup_daily"] = 9

    service.play_without(SITES["iisas"], "site.yml")

    assert json.loads(lab.ssh(NODE, f"cat {backups.SETTINGS}"))["daily"] == 9
