"""All sites are lost, and the service is restored from a backup at a fourth site. Then two of three sites are lost."""

import hashlib
import json
import os
import re
import shlex
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from secrets import token_hex

import dns.message
import dns.query
import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.node import raft_key
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired
from testkit.lab.backups import REQUEST
from testkit.lab.backups import verified as verified_backups
from testkit.lab.checkin import Checkin
from testkit.lab.dyndns import update
from testkit.lab.hosts import NODES, Lab, Run, leaks
from testkit.lab.personas import Personas
from testkit.paths import ROOT
from testkit.waiting import wait_for

BACKUP, RESTORE, RECOVER = "deploy/backup.yml", "operate/restore_cluster.yml", "operate/recover_quorum.yml"
UNSEAL, REHEARSE = "operate/unseal.yml", "operate/rehearse_restore.yml"
APPLY = "operate/apply_config.yml"
SURVIVOR, *LOST = "vault-infn", "vault-iisas", "vault-ifca"
STORAGE = "vm-job"
BACKUPS = "/var/backups/secrets"
MARKER = "/etc/openbao/restore-in-progress"
SERVER_UNIT = "systemctl is-active openbao; systemctl is-enabled openbao"
SECRET = {"password": "written before the loss"}
STATUS = "runuser -u endpoint-failover -- endpoint-failover status --json --now"


def write_inventory(lab: Lab, *members: str, storage: bool = True) -> None:
    """Write an inventory with these members, and one host that only stores backups, unless that is lost too."""
    lab.name_hosts(vault=members, spare=[name for name in Lab.nodes if name not in members], backup=[STORAGE] * storage)


@pytest.fixture(scope="module")
def inventory(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    with lab.own_inventory(tmp_path_factory.mktemp("inventory")):
        write_inventory(lab, *Lab.nodes)
        yield lab.inventory


@pytest.fixture(scope="module")
def keyrings(lab: Lab) -> str:
    """The extra variable that lets one run use the keyrings of two operators."""
    return lab.with_keyrings()


@pytest.fixture(scope="module")
def personas(lab: Lab) -> Personas:
    return Personas(lab)


def folder(personas: Personas) -> str:
    return f"secrets/users/{personas.checkin.people['ada']}"


def wait_for_names(lab: Lab, node: str, *sites: str) -> None:
    """Wait until all DNS servers have each generic name at one of these sites."""

    def there() -> bool:
        names = json.loads(lab.ssh(node, STATUS, check=False) or "{}").get("names", {})
        return bool(names) and all(each["at"] in sites for each in names.values())

    wait_for(there, 180, f"the names to be at {' or '.join(sites)}")


def backup_at_the_fourth_site(lab: Lab) -> str:
    """Take backups until the host that only stores them has verified a new one. Return its name."""
    found: list[str] = []
    began = time.time()

    def verified() -> bool:
        lab.ssh(lab.nodes[0], REQUEST, check=False)
        for host in (*lab.nodes, STORAGE):
            lab.ssh(host, "systemctl start secrets-backup", check=False)
        backups = json.loads(lab.ssh(STORAGE, "secrets-backup status"))["backups"]
        found[:] = [each["name"] for each in backups if each["verified"] and each["taken"] > began]
        return bool(found)

    wait_for(verified, 120, "a verified backup")
    return found[-1]


def generic_names(lab: Lab) -> dict[str, str]:
    """Return each generic name with its host secret."""
    return {file.stem: lab.secret(file).strip() for file in sorted((lab.state / "dyndns").glob("*.secret"))}


def nodes_of_the_names(lab: Lab) -> set[str]:
    """Return the nodes that the DNS servers send users to."""
    hosts = {address: host for host, address in lab.addresses.items()}
    queries = [
        (dns.message.make_query(name, "A"), server) for name in generic_names(lab) for server in ("ns-iisas", "ns-ifca")
    ]
    return {hosts[str(dns.query.udp(query, lab.addresses[server], 5).answer[0][0])] for query, server in queries}


@dataclass
class Revoked:
    """State from before the disaster: the newest backup, three jobs' credentials, and the run that removed Dan."""

    backup: Path
    credentials: dict[str, dict[str, str]]
    removal: Run


def jobs(*names: str) -> str:
    """Return the variable that declares an AppRole for each job."""
    roles = [{"auth": "approle", "name": name, "settings": {"token_ttl": "10m"}} for name in names]
    return json.dumps({"vault_config_roles": roles})


def working_jobs(lab: Lab, revoked: Revoked) -> list[str]:
    logins = revoked.credentials.items()
    return [name for name, login in logins if lab.api(lab.active(), "POST", "auth/approle/login", login).status == 200]


@pytest.fixture(scope="module")
def revoked(lab: Lab, inventory: Path, personas: Personas, tmp_path_factory: pytest.TempPathFactory) -> Revoked:
    """Block Ben, remove Dan, and remove the AppRoles of two jobs. A backup follows each change except the last."""
    people = personas.checkin.people
    lab.play(*NODES, "-e", jobs("honest", "stolen", "stolen-later"), jwt=personas.checkin.token("alice"))
    lab.play(BACKUP, jwt=personas.checkin.token("alice"))
    node, configurator, credentials = lab.active(), personas.fresh("configurator"), {}
    assert lab.api(node, "PUT", f"{folder(personas)}/vm", SECRET, token=personas.token("ada")).status == 204
    assert lab.api(node, "PUT", f"secrets/users/{people['dan']}/vm", SECRET, token=personas.login("dan")).status == 204
    for job in ("honest", "stolen", "stolen-later"):
        role = lab.api(node, "GET", f"auth/approle/role/{job}/role-id", token=configurator).body["data"]
        secret = lab.api(node, "POST", f"auth/approle/role/{job}/secret-id", {}, token=configurator).body["data"]
        credentials[job] = {"role_id": role["role_id"], "secret_id": secret["secret_id"]}
    names = [backup_at_the_fourth_site(lab)]

    def revoke(playbook: str, option: str) -> Run:
        run = lab.play(playbook, "-e", option, jwt=personas.checkin.token("alice"))
        assert "has this change." in run.text, run.output[-3000:]
        # Run the backup job as its timer would. Do it twice, because the first start may join a run that began before the
        # backup arrived.
        for _ in range(2):
            lab.ssh(STORAGE, "systemctl start secrets-backup")
        newest = json.loads(lab.ssh(STORAGE, "secrets-backup status"))["backups"][-1]
        assert (newest["verified"], newest["name"] in names) == (True, False), run.output[-3000:]
        names.append(newest["name"])
        return run

    revoke("operate/block_user.yml", f"person={people['ben']}")
    removal = revoke("operate/remove_user.yml", f"person={people['dan']}")
    revoke(APPLY, jobs("honest", "stolen-later"))
    backup = tmp_path_factory.mktemp("backup") / names[-1]
    lab.podman("cp", f"{lab.resource}-{STORAGE}:{BACKUPS}/{backup.name}", str(backup))
    without = lab.play(APPLY, "-e", jobs("honest"), "-e", "new_backup=false", jwt=personas.checkin.token("alice"))
    assert "Report the backup" not in without.text
    return Revoked(backup, credentials, removal)


def test_the_suggested_restore_command_selects_the_backup_from_before_the_removal(lab: Lab, revoked: Revoked) -> None:
    found = re.search(r"\((\w+)-\S+\) has the secrets.* -e before=(\S+) .*The new backup (\w+)-", revoked.removal.text)
    assert found, revoked.removal.output[-3000:]
    earlier, before, later = (re.sub(r"\D", "", each) for each in found.groups())
    assert earlier < before < later
    assert working_jobs(lab, revoked) == ["honest"]


def unseal_with_wrong_keys(lab: Lab, operator: str, *, abandoned_restore: bool) -> Run:
    """Run unseal from a controller whose bundle looks newer than that of the nodes, and check that the valid keys stay."""
    file = lab.state / "unseal-bundle.json"
    valid = bundles.require(str(file))
    other = replace(valid, shares=tuple(replace(share, message=valid.root_token.message) for share in valid.shares))
    history = [other, valid] if abandoned_restore else [valid]
    replaces = tuple(Retired(each.bundle_id, *each.keys.numbers) for each in history)
    bundles.write(file, replace(other, serial=9, replaces=replaces).render())

    run = lab.play(UNSEAL, operator=operator)

    copies = [lab.bundle(), *(json.loads(lab.ssh(node, "cat /etc/openbao/unseal-bundle.json")) for node in lab.nodes)]
    assert {copy["bundle_id"] for copy in copies} == {valid.bundle_id}
    assert bundles.require(str(bundles.retired_file(file, other.bundle_id))).keys == other.keys
    return run


@pytest.fixture(scope="module")
def first_unsealed(lab: Lab, revoked: Revoked) -> Run:
    """Alice has restored her backup on new hosts, and Bob has sent his share. Her first run was killed halfway."""
    for name, secret in generic_names(lab).items():
        assert update(lab, lab.addresses["vault-ifca"], name=name, user=name, secret=secret).body.startswith("good")
    backup_at_the_fourth_site(lab)  # so that a newer backup exists than the one that Alice restores
    for node in lab.nodes:
        lab.lose(node)
    lab.install(":".join(lab.nodes))
    bundle_id = lab.bundle()["bundle_id"]
    (lab.state / "unseal-bundle.json").unlink()
    stored = json.loads(lab.ssh(STORAGE, "secrets-backup status"))["backups"]
    newer = [each["name"] for each in stored if each["verified"]][-1]
    newest = lab.run(RESTORE, "-e", "backup=newest")
    assert f"The newest verified backup is {newer} of {STORAGE}" in newest.text, newest.output[-3000:]
    assert f"run this again with -e bundle_id={bundle_id}" in newest.text, "it has fetched and decrypted that backup"
    options = ["-e", f"backup={revoked.backup}", "-e", f"bundle_id={bundle_id}"]
    lab.ssh(STORAGE, f"chown root: {BACKUPS}")  # the backup program can no longer list its files
    refused = lab.run(RESTORE, *options)
    lab.ssh(STORAGE, f"chown secrets-backup {BACKUPS}")
    assert (refused.returncode != 0, "add -e accept_data_loss=true" in refused.text) == (True, True), refused.output[-3000:]
    assert set(re.findall(r"([\w-]+) may have a newer backup", refused.text)) == {STORAGE}, "the new hosts have no backups"
    options += ["-e", "accept_data_loss=true"]
    killed = lab.kill_at(RESTORE, lambda header, _: "Install the other nodes" in header, *options)
    assert killed.returncode < 0, killed.output[-3000:]
    with lab.brief():
        run = lab.play(RESTORE, *options)
    stopped = [lab.ssh(node, SERVER_UNIT, check=False).split() == ["inactive", "disabled"] for node in lab.nodes]
    assert sorted(stopped) == [False, True, True], "nobody can initialise the other nodes, also after a reboot"
    unsealed = unseal_with_wrong_keys(lab, "bob", abandoned_restore=False)  # he has the keys of a rekey after the backup
    assert "Repeat the revocations" in unsealed.text
    return run


def test_users_can_work_as_soon_as_one_node_is_unsealed(lab: Lab, first_unsealed: Run, personas: Personas) -> None:
    (node,) = nodes_of_the_names(lab)
    assert f"The generic names point at {node}" in first_unsealed.text
    assert [each for each in lab.nodes if lab.api(each, "GET", "sys/health").status == 200] == [node]
    assert node != "vault-ifca", "the names were there, and it still needs shares"
    login = lab.api(node, "POST", "auth/jwt/login", {"jwt": personas.checkin.token("ada")}).body["auth"]["client_token"]
    assert lab.api(node, "GET", f"{folder(personas)}/vm", token=login).body["data"] == SECRET


@pytest.mark.usefixtures("first_unsealed")
def test_the_joining_nodes_run_and_cannot_be_initialised(lab: Lab) -> None:
    for node in lab.nodes:
        assert lab.ssh(node, f"{SERVER_UNIT}; cat /etc/openbao/after-restore").split() == ["active", "enabled"]
        assert lab.api(node, "PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1}).status == 400


@pytest.fixture(scope="module")
def restored(lab: Lab, first_unsealed: Run) -> Run:
    """All nodes are unsealed."""
    unseal_with_wrong_keys(lab, "alice", abandoned_restore=True)
    return first_unsealed


def test_users_read_their_secrets_after_the_loss_of_all_sites(lab: Lab, restored: Run, personas: Personas) -> None:
    assert "The backup was taken on" in restored.text
    assert f"{STORAGE} has the newer verified backup" in restored.text
    assert len(restored.printed) <= 40, restored.output
    found = lab.api(lab.active(), "GET", f"{folder(personas)}/vm", token=personas.fresh("ada"))
    assert found.body["data"] == SECRET


@pytest.mark.usefixtures("restored")
def test_tokens_from_before_the_loss_are_not_valid(lab: Lab, personas: Personas) -> None:
    assert lab.api(lab.active(), "GET", f"{folder(personas)}/vm", token=personas.token("ada")).status == 403


@pytest.mark.usefixtures("restored")
def test_a_block_and_an_erasure_survive_the_restore(lab: Lab, personas: Personas) -> None:
    erased = f"secrets/users/{personas.checkin.people['dan']}/vm"
    assert lab.api(lab.active(), "GET", erased, token=personas.login("dan")).status == 404
    assert personas.try_login(personas.checkin.token("ben")).status != 200


def test_the_restore_lists_revoked_credentials_that_are_valid_again(
    lab: Lab, restored: Run, revoked: Revoked, personas: Personas
) -> None:
    assert re.search(r"back at [\d :-]+ UTC.* first repeat all later blocks .* erasures .* booked downtimes", restored.text)
    (named,) = re.findall(r"are valid again: (.*?)\. ", restored.text)
    assert [job for job in named.split(", ") if job in revoked.credentials] == ["honest", "stolen-later"]
    assert working_jobs(lab, revoked) == ["honest", "stolen-later"]

    run = lab.play(APPLY, jwt=personas.checkin.token("alice"))

    assert working_jobs(lab, revoked) == []
    assert "no verified backup has it yet" in run.text, "the new hosts take no backups yet"


@pytest.mark.usefixtures("restored")
def test_the_names_point_at_the_new_sites(lab: Lab, personas: Personas) -> None:
    lab.play("deploy/failover.yml", jwt=personas.checkin.token("alice"))
    wait_for_names(lab, lab.active(), "infn", "ifca")


@pytest.mark.usefixtures("restored")
def test_a_backup_is_taken_and_verified_right_after_the_restore(lab: Lab, personas: Personas) -> None:
    began = time.time()
    assert "The first backup is taken and verified." in lab.play(BACKUP, jwt=personas.checkin.token("alice")).text
    backups = json.loads(lab.ssh(STORAGE, "secrets-backup status"))["backups"]
    assert [each for each in backups if each["verified"] and each["taken"] > began] != []


def test_a_marker_without_a_record_continues_no_restore(lab: Lab, restored: Run, revoked: Revoked) -> None:
    (first,) = [node for node in lab.nodes if f"The generic names point at {node}" in restored.text]
    assert lab.ssh(first, f"ls {MARKER}", check=False) == "", "the first unseal has ended the restore"
    lab.ssh(first, "rm /etc/openbao/restore.json /var/lib/openbao/restore.json")
    lab.ssh(first, f"printf {hashlib.sha256(revoked.backup.read_bytes()).hexdigest()} > {MARKER}")

    run = lab.run(RESTORE, "-e", f"backup={revoked.backup}")

    assert (run.returncode != 0, run.changes) == (True, []), run.output[-3000:]
    assert "a restore whose record is missing or damaged" in run.text
    lab.play("deploy/vault.yml", jwt=Checkin(lab).token("alice"))
    assert lab.ssh(first, f"ls {MARKER}", check=False) == ""
    assert "restore-missed" in lab.ssh(first, "ls /var/lib/secrets-backup").split()


@pytest.mark.usefixtures("restored")
def test_two_operators_rehearse_a_restore_and_record_it(lab: Lab, tmp_path: Path) -> None:
    began, record = time.time(), tmp_path / "recovery-tests.md"
    backup_at_the_fourth_site(lab)  # each receiving node stores this backup under a different name
    option = f"record={os.path.relpath(record, ROOT)}"  # relative to where the operator works, as in the runbook
    refused = lab.run(REHEARSE, "-e", f"record={tmp_path}")
    assert (refused.returncode != 0, refused.changes) == (True, [])
    assert "it is a directory" in refused.text

    first = lab.play(REHEARSE, "-e", option, operator="bob")
    assert f"by running egi.secrets.operate.rehearse_restore -e {option} within a day" in first.text
    assert not record.exists()
    lab.play(REHEARSE, "-e", option, operator="alice")

    title, _, opened, shares, *_ = record.read_text().splitlines()
    assert re.fullmatch(r"## Recovery test of \d{4}-\d\d-\d\d \d\d:\d\d UTC: passed", title)
    found = re.fullmatch(r"- Backup: (\S+), taken .* UTC, restored on (\S+)", opened)
    assert found, opened
    assert found.groups() in [(each["name"], each["host"]) for each in verified_backups(lab) if each["taken"] > began]
    assert shares == "- Key shares: alice, bob (threshold: 2)"
    assert leaks(record.read_text(), lab.clear_shares()) == []
    assert "Operators last opened a backup" in lab.run("operate/show_status.yml").text


@pytest.mark.usefixtures("restored")
def test_two_operators_restore_a_deleted_secret(lab: Lab, personas: Personas) -> None:
    backup_at_the_fourth_site(lab)  # the members have it too
    path, token, jwt = f"{folder(personas)}/vm", personas.fresh("ada"), personas.checkin.token("alice")
    assert lab.api(lab.active(), "DELETE", path, token=token).status == 204
    now = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(time.time() + 1))
    lost = ("operate/restore_secrets.yml", "-e", f"folder={folder(personas)}/vm", "-e", f"before='{now}'")
    runs = [lab.play(*lost, "-vvv", "--diff", jwt=jwt, operator=operator) for operator in ("bob", "alice")]
    assert "needs 1 more share of 2: alice or carol" in runs[0].text
    assert "1 secret of secrets/users/" in runs[1].text
    secrets = [*lab.clear_shares(), SECRET["password"], jwt]
    assert leaks("".join(run.output for run in runs), secrets) == []
    assert {node: lab.secrets_on_host(node, secrets) for node in lab.nodes} == dict.fromkeys(lab.nodes, "")
    assert lab.api(lab.active(), "GET", path, token=token).body["data"] == SECRET


@pytest.mark.usefixtures("restored")
def test_the_beside_option_restores_an_existing_secret_under_a_new_name(lab: Lab, personas: Personas, keyrings: str) -> None:
    backup_at_the_fourth_site(lab)
    options = ("-e", keyrings, "-e", f"folder={folder(personas)}/vm", "-e", "beside=true")
    run = lab.play("operate/restore_secrets.yml", *options, jwt=personas.checkin.token("alice"))
    (copy,) = set(re.findall(r"restored (\S+/vm\.restored-\w+)", run.text))
    assert lab.api(lab.active(), "GET", copy, token=personas.fresh("ada")).body["data"] == SECRET


@pytest.mark.usefixtures("restored")
def test_time_sync_is_enabled_and_does_not_delay_the_boot(lab: Lab) -> None:
    units = "systemctl is-enabled systemd-timesyncd systemd-time-wait-sync"
    for host in (*lab.nodes, STORAGE):
        assert lab.ssh(host, units, check=False).split() == ["enabled", "disabled"]


@pytest.mark.usefixtures("restored")
def test_future_dates_on_a_backup_and_on_the_raft_tls_key_are_detected(lab: Lab) -> None:
    name, future = backup_at_the_fourth_site(lab).removesuffix(".backup"), "20990101T000000Z-vault-infn"
    record = f"sed -E 's/\"received\": [0-9]+, //' {name}.json > {future}.json"
    lab.ssh(STORAGE, f"cd {BACKUPS} && {record} && cp {name}.backup {future}.backup && chown secrets-backup {future}.*")
    try:
        lab.ssh(STORAGE, "systemctl start secrets-backup")
        assert "secrets_backup_future_dates 1" in lab.ssh(STORAGE, "cat /var/lib/secrets-metrics/backup/backup.prom")
        assert f"a date in the future: 1, such as {future}.backup" in lab.run("operate/show_status.yml").text
    finally:
        lab.ssh(STORAGE, f"rm {BACKUPS}/{future}.*")

    def written(*lines: str) -> float | None:
        """Write these lines to a unit's journal, and return the date of the Raft key that the status finds there."""
        script, marker = shlex.join(["printf", "%s\\n", *lines, "end"]), token_hex(4)
        lab.ssh(SURVIVOR, shlex.join(["systemd-run", f"--unit={marker}", "sh", "-c", f"{script}; sleep 60"]))
        wait_for(lambda: "end" in lab.ssh(SURVIVOR, f"journalctl -o cat -u {marker}").split(), 60, "the journal")
        return raft_key.written(f"{marker}.service", lambda command: lab.ssh(SURVIVOR, shlex.join(command), check=False))

    key = "2099-01-01T01:00:00.000+0100 [INFO]  core.raft: wrote new raft TLS config"
    assert written(key.replace("2099", "2098"), key, f"http: TLS handshake error: {key}") == 4_070_908_800
    assert written(key, "2026-01-01T00:00:00.000Z [INFO]  core: security barrier not initialized") is None


@pytest.fixture(scope="module")
def recovered(lab: Lab, restored: Run, inventory: Path, keyrings: str) -> Run:
    """The service at one site, after two were lost."""
    assert restored.returncode == 0
    write_inventory(lab, SURVIVOR)
    options = ("-e", keyrings, "-e", f"lost={','.join(LOST)}")
    refused = lab.run(RECOVER, *options).text  # all three nodes are still running
    assert "so the cluster has a quorum" in refused or "can be reached and has the data of a member" in refused
    lab.podman("kill", f"{lab.resource}-{LOST[1]}")  # its disk stays
    lab.ssh(LOST[0], "systemctl restart openbao")  # it is sealed now
    wait_for(lambda: lab.api(SURVIVOR, "GET", "sys/health").status != 200, 60, "the loss of the quorum")
    alive = f"{LOST[0]} can be reached and has the data of a member"
    lab.podman("exec", f"{lab.resource}-{LOST[0]}", "sh", "-c", "systemctl stop ssh; pkill sshd", check=False)
    assert alive in lab.run(RECOVER, *options).text  # its server responds
    lab.podman("exec", f"{lab.resource}-{LOST[0]}", "sh", "-c", "systemctl stop openbao; systemctl start ssh")
    assert alive in lab.run(RECOVER, *options).text  # its disk has the data
    assert "Then name them: -e lost=" in lab.run(RECOVER, "-e", keyrings).text
    lab.podman("kill", f"{lab.resource}-{LOST[0]}")
    invalid = lab.run(RECOVER, *options, "-e", json.dumps({"vault_peer_addresses": ["a.name"]}))
    assert "is not an IP address" in invalid.text
    assert invalid.changes == []
    checked = lab.play(RECOVER, *options, "--check")
    assert checked.recap("changed") == 0
    assert "The newest backup has no later data" in checked.text, checked.output[-3000:]
    for task in ("Back up the Raft data", "Write the list of members", "Write the TLS files", "Check the nodes"):
        kill_recovery(lab, task, *options)
    with lab.brief():
        return lab.play(RECOVER, *options)


def kill_recovery(lab: Lab, task: str, *options: str) -> None:
    killed = lab.kill_at(RECOVER, lambda header, _: task in header, *options)
    assert killed.returncode < 0, killed.output[-3000:]


def test_the_last_surviving_site_serves_users_after_a_quorum_recovery(lab: Lab, recovered: Run, personas: Personas) -> None:
    assert len(recovered.printed) <= 40, recovered.output
    path = f"{folder(personas)}/vm"
    wait_for(lambda: lab.api(SURVIVOR, "GET", "sys/health").status == 200, 20, "the active node")
    token = personas.fresh("ada")
    assert lab.api(SURVIVOR, "GET", path, token=token).body["data"] == SECRET
    assert lab.api(SURVIVOR, "PUT", path, {"password": "new"}, token=token).status == 204


@pytest.mark.usefixtures("recovered")
def test_the_lost_hosts_dyndns_secrets_are_rejected_after_rotation(lab: Lab) -> None:
    """Follows the runbook: make the surviving site the only candidate for each name, and rotate the host secrets."""
    given = yaml.safe_load((ROOT / "inventories/lab/group_vars/all/endpoint.yml").read_text())["endpoint_names"]
    candidates = json.dumps({"endpoint_names": [each | {"candidates": ["infn"]} for each in given]})
    wait_for_names(lab, SURVIVOR, "infn")
    old = generic_names(lab)
    for file in (lab.state / "dyndns").glob("*.secret"):
        file.write_text(token_hex(16))
    lab.play("deploy/dyndns.yml")
    lab.play("deploy/failover.yml", "-e", candidates, jwt=Checkin(lab).token("alice"))
    for name, secret in old.items():
        assert update(lab, lab.addresses[LOST[0]], name=name, user=name, secret=secret).body == "badauth"
    wait_for_names(lab, SURVIVOR, "infn")


@pytest.mark.usefixtures("recovered")
def test_lost_hosts_that_return_are_not_unsealed_with_the_old_inventory(lab: Lab, inventory: Path, keyrings: str) -> None:
    write_inventory(lab, *lab.nodes)
    for node in LOST:
        lab.podman("start", f"{lab.resource}-{node}")
    try:
        wait_for(lambda: all(lab.api(node, "GET", "sys/health").status == 503 for node in LOST), 180, "the sealed servers")
        runs = [lab.run(playbook, "-e", keyrings) for playbook in (UNSEAL, "deploy/vault.yml", "operate/show_status.yml")]
        lab.podman(
            "exec", f"{lab.resource}-{SURVIVOR}", "sh", "-c", "systemctl stop ssh.socket ssh; pkill sshd", check=False
        )
        runs.append(lab.run(UNSEAL, "-e", keyrings))  # the surviving node is now reachable only through its API
        for run in runs:
            assert (run.returncode != 0, run.changes) == (True, []), run.output[-3000:]
            assert f"without {', '.join(LOST)}, according to {SURVIVOR}" in run.text, run.output[-3000:]
        for node in LOST:
            status = lab.api(node, "GET", "sys/seal-status").body
            assert (status["sealed"], status["progress"]) == (True, 0)
    finally:
        lab.podman("exec", f"{lab.resource}-{SURVIVOR}", "systemctl", "start", "ssh")
        lab.lose(LOST[1])


@pytest.mark.usefixtures("recovered")
def test_backups_can_be_deployed_on_a_single_host(lab: Lab, inventory: Path) -> None:
    write_inventory(lab, SURVIVOR, storage=False)
    lab.play(BACKUP, jwt=Checkin(lab).token("alice"))


@pytest.mark.usefixtures("recovered")
def test_new_sites_join_the_remaining_one(lab: Lab, inventory: Path, keyrings: str) -> None:
    write_inventory(lab, *lab.nodes)
    lab.install(LOST[1])  # LOST[0] is not reinstalled: it has returned with its old data
    with lab.brief():
        options = ("-e", keyrings, "-e", f"remove={LOST[0]}", "-e", "wipe=true")
        replaced = lab.play("operate/replace_site.yml", *options, jwt=Checkin(lab).token("alice"))
    assert len(replaced.printed) <= 40, replaced.output
    status = lab.run("operate/show_status.yml", jwt=Checkin(lab).token("alice"))
    assert "Autopilot reports 3 members, all healthy" in status.text
    lab.ssh(LOST[0], "systemctl restart openbao")  # it has the name of a lost host, but new data
    assert "All nodes are unsealed" in lab.play(UNSEAL, "-e", keyrings).text
