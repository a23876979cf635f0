"""A restore and a recovery of the quorum are repeated, corrected and abandoned. Two operators have one share each."""

import json
import os
import re
import shutil
import time
from contextlib import closing

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.http_client import UnixConnection
from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError, UnreachableError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import storage
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.local import LocalServer
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.local.cluster.copies import Original
from testkit.local.cluster.recovery import ABANDON, MOVE_ASIDE, PUT_BACK, Hosts
from testkit.local.cluster.rekey import Rekey
from testkit.manual import Page

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="the roles write files as root")]


def back_up_and_rekey(ceremony):
    with (ceremony.controller.parent / "backup").open("wb") as file:
        ceremony.client(ceremony.cluster["n1"]).download("sys/storage/raft/snapshot", file)
    rekey = Rekey(ceremony)
    rekey.run("alice", "bob", anew=True)
    rekey.compare()
    ceremony.client(ceremony.cluster["n1"]).write("cubbyhole/later", {"written": "after the backup"})


@pytest.fixture(scope="module")
def original(tmp_path_factory, authority, people):
    return Original(tmp_path_factory, authority, people, ["n1", "n2"], back_up_and_rekey, patience=3)


@pytest.fixture
def hosts(tmp_path, original):
    """Two stopped nodes. After the snapshot `backup`, they have had a rekey and a write."""
    hosts = Hosts(original.copy(tmp_path, tmp_path / "controller"), tmp_path)
    shutil.copy(original.stopped.controller.parent / "backup", tmp_path)
    yield hosts
    hosts.on_each_node("systemctl stop openbao")


def key_ids(hosts):
    return hosts.ceremony.bundle["replaces"][0]["bundle_id"], hosts.ceremony.bundle["bundle_id"]


def restore(hosts, keys, code=0):
    return hosts.play("alice", f"restore_cluster -e backup={hosts.root}/backup -e bundle_id={keys}", code)


def exit_codes(hosts, commands):
    return {result.returncode for result in hosts.on_each_node(commands)}


def marked_nodes(hosts):
    return sorted(file.parents[1].name for file in hosts.root.glob("n?/etc/after-restore"))


def has_the_later_write(hosts):
    return hosts.ceremony.client(hosts.servers[0]).read("cubbyhole/later") == {"written": "after the backup"}


def test_two_operators_abandon_a_restore_as_the_runbook_says(hosts):
    old, new = key_ids(hosts)
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    assert "n1 needs 1 more share" in restore(hosts, old)
    refused = {(each.returncode, "Ready to copy" in each.stdout) for each in hosts.on_each_node(PUT_BACK)}
    assert refused == {(1, False)}

    assert hosts.on_controller("alice", ABANDON.block("rm -rf .state")).returncode == 0
    assert exit_codes(hosts, MOVE_ASIDE) == exit_codes(hosts, PUT_BACK) == {0}
    assert "n1 has Raft data" in restore(hosts, old, code=2)
    runs = [hosts.on_controller(operator, ABANDON.block("operate.unseal", {"ID": new})) for operator in ("bob", "alice")]

    assert "All nodes are unsealed" in runs[1].text, [run.output for run in runs]
    assert has_the_later_write(hosts)
    assert hosts.keys_of("alice") == hosts.keys_of("bob") == new
    assert list(hosts.root.glob("n?/etc/restore*")) == []


@pytest.mark.parametrize("full", [["n2"], ["n1", "n2"]], ids=["one node", "all nodes"])
def test_unseal_names_the_step_that_a_full_disk_has_stopped(hosts, full):
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    for name in ("n1", "n2"):
        failing_copy = 'cp() { mkdir "$3" && touch "$3/vault.db" && false; }\n' * (name in full)
        hosts.on_each_node(failing_copy + PUT_BACK, name)

    output = hosts.play("alice", "unseal", code=2)

    assert "n2 cannot use its data: step 3 of docs/runbooks/restore-cluster.md#abandon-a-restore" in output
    assert not re.search("[Ss]tart (it|the server|n2)|egi.secrets.site|replace_site", output), output
    assert {each.returncode for each in hosts.on_each_node(PUT_BACK, *full)} == {0}


def test_a_restore_stops_before_its_first_change_if_a_host_has_a_newer_backup(hosts):
    home, now = hosts.root / "n2", time.time()
    report = {"host": "n2", "now": now, "sent": {}}
    report["backups"] = [{"name": "later", "taken": now, "received": now, "sender": "n1", "index": 1, "verified": True}]
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    (home / "bin/secrets-backup").write_text(f"#!/bin/sh\necho '{json.dumps(report)}'\n")
    (home / "bin/secrets-backup").chmod(0o755)
    old = key_ids(hosts)[0]

    refused = restore(hosts, old, code=2)

    assert "n2 has the newer verified backup later" in refused
    assert "Check that no host has a newer backup" in refused, "the name of the failed task says the cause"
    assert [*hosts.root.glob("n?/raft/*"), *hosts.root.glob("n?/etc/restore*"), *hosts.root.glob("*/.state/restore")] == []
    assert "n1 needs 1 more share" in restore(hosts, f"{old} -e accept_data_loss=true")


def test_a_restore_stops_if_a_host_answers_but_its_later_backup_cannot_be_read(hosts):
    file = hosts.root / "n2/backups" / storage.name_of("n1", time.time())
    file.parent.mkdir()
    file.touch()
    (hosts.root / "n2/bin/secrets-backup").write_text("#!/bin/sh\nexit 1\n")
    (hosts.root / "n2/bin/secrets-backup").chmod(0o755)
    assert exit_codes(hosts, MOVE_ASIDE) == {0}

    output = restore(hosts, key_ids(hosts)[0], code=2)

    assert f"n2 may have a newer backup: `secrets-backup status` cannot read {file.name}" in output
    assert "n1 may have" not in output
    assert [*hosts.root.glob("n?/raft/*"), *hosts.root.glob("n?/etc/*restore*")] == []


def test_the_runbook_restores_the_newest_backup_of_the_hosts_and_names_it(hosts):
    now, snapshot = int(time.time()), (hosts.root / "backup").read_bytes()
    for node, taken, content in (("n1", now - 10**6, b"an older backup"), ("n2", now - 10**5, snapshot)):
        home, name = hosts.root / node, storage.name_of("n3", taken)
        (home / "backups").mkdir()
        (home / "backups" / name).write_bytes(content)
        report = {"now": now, "backups": [{"name": name, "taken": taken, "verified": True}]}
        (home / "bin/secrets-backup").write_text(f"#!/bin/sh\necho '{json.dumps(report)}'\n")
        (home / "bin/secrets-backup").chmod(0o755)
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    command = Page("docs/runbooks/restore-cluster.md").block("-e backup=newest", {" --ask-vault-pass": ""})

    run = hosts.on_controller("alice", f"{command.strip()} -e bundle_id={key_ids(hosts)[0]}")

    assert (run.returncode, "n1 needs 1 more share" in run.text) == (0, True), run.output
    assert f"The newest verified backup is {name} of n2" in run.text
    assert (hosts.root / "alice/.state" / name).read_bytes() == snapshot


def test_a_server_that_will_join_starts_only_when_it_can_no_longer_be_initialised(hosts):
    other = hosts.ceremony.api(hosts.servers[1])
    assert exit_codes(hosts, MOVE_ASIDE) == {0}

    output = restore(hosts, key_ids(hosts)[0])

    assert "n2 joins the cluster after other nodes are unsealed" in output
    assert "The run continues with the other members" not in output, "it does not count as a node that is down"
    with pytest.raises(UnreachableError):
        other.health()
    hosts.on_each_node("systemctl start openbao", "n2")  # as a first installation does
    hosts.play("alice", "unseal")
    with pytest.raises(UnreachableError):
        other.health()

    output = hosts.play("bob", "unseal")

    assert "n2 needs 1 more share" in output
    assert "Repeat the revocations" in output
    with pytest.raises(RefusedError, match="already initialized"):
        hosts.ceremony.client(hosts.servers[1], Secret("none")).write(
            "sys/init", {"secret_shares": 1, "secret_threshold": 1}
        )


def test_an_unseal_that_fails_for_one_node_still_warns_and_starts_the_waiting_server(ceremony, tmp_path):
    ceremony.init().succeeded()
    hosts = Hosts(ceremony, tmp_path)
    first, waiting, damaged = hosts.servers
    (first.directory / "etc/restore-in-progress").touch()
    (damaged.directory / "raft/vault.db").write_bytes((first.directory / "raft/vault.db").read_bytes())  # without its log
    try:
        hosts.on_each_node("systemctl start openbao", "n1")
        ceremony.unseal("alice", nodes=[first.argument]).succeeded()

        output = hosts.play("bob", "unseal", code=2)

        assert "No share was sent to n3" in output
        assert "Repeat the revocations" in output
        assert ceremony.api(waiting).health().role != "active"  # it responds
    finally:
        hosts.on_each_node("systemctl stop openbao")


def test_wrong_keys_can_be_corrected_until_the_first_unseal(hosts):
    old, new = key_ids(hosts)
    configuration = (hosts.root / "n1/etc/server.hcl").read_bytes()
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    restore(hosts, new)
    rejected = hosts.play("bob", "unseal")
    assert (f"-e bundle_id={old[:12]}" in rejected, "does not belong to this cluster" in rejected) == (True, False)

    restore(hosts, old)
    assert hosts.keys_of("alice") == new
    output = hosts.play("bob", "unseal")

    assert hosts.keys_of("bob") == old
    assert f"previous keys are in {hosts.root}/bob/.state/unseal-bundle.retired-{new[:12]}.json" in output
    assert "All nodes are unsealed" in hosts.play("alice", "unseal")
    assert (hosts.root / "n1/etc/server.hcl").read_bytes() == configuration
    assert not (hosts.root / "n1/etc/restore-in-progress").exists()
    assert marked_nodes(hosts) == ["n1", "n2"]
    assert "damaged-node.md#move-the-data-aside" in restore(hosts, old, code=2)


def test_a_recovery_compares_the_backups_that_it_can_read_and_keeps_its_first_copy(hosts):
    home, lost = hosts.root / "n1", hosts.groups["vault"].pop("n2")
    lost |= {"vault_api_address": f"https://127.0.0.1:{lost['vault_api_port']}", "vault_server_data_dir": f"{home}/none"}
    hosts.groups |= {"spare": {"n2": lost}, "backup": {"store": {}}}
    report = {"host": "n1", "now": 100, "sent": {}}
    report["backups"] = [{"name": "later", "taken": 9, "received": 9, "sender": "n2", "index": 10**6, "verified": True}]
    (home / "bin/secrets-backup").write_text(f"#!/bin/sh\necho '{json.dumps(report)}'\n")
    (home / "bin/secrets-backup").chmod(0o755)
    (home / "__backup_state_dir").mkdir()
    (home / "__backup_state_dir/restored").write_text(str(time.time() + 10**6))
    before = (home / "raft/raft/raft.db").read_bytes()
    recover = "recover_quorum -e lost=n2 --limit vault,spare"

    assert "The verified backup later on n1 has later data" in hosts.play("alice", recover, code=2)
    assert "The backups on store were NOT compared" in hosts.play("alice", f"{recover} -e accept_data_loss=true")
    hosts.play("bob", "unseal")
    assert has_the_later_write(hosts)
    hosts.on_each_node("systemctl stop openbao")
    hosts.play("alice", recover)

    copies = [file.read_bytes() for file in sorted(home.glob("raft-before-recovery*/raft/raft.db"))]
    assert [copy == before for copy in copies] == [True, False]


def test_a_node_accepts_a_slow_upload_and_keeps_its_normal_configuration(hosts):
    file, snapshot = hosts.root / "n1/etc/server.hcl", (hosts.root / "backup").read_bytes()
    normal = file.read_bytes()
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    task = {"include_role": {"name": "egi.secrets.vault_server", "tasks_from": "start-for-upload"}}
    (hosts.root / "alice/play.yml").write_text(json.dumps([{"hosts": "n1", "gather_facts": False, "tasks": [task]}]))
    run = hosts.on_controller("alice", "ansible-playbook -i inventory play.yml")
    assert (run.returncode, file.read_bytes()) == (0, normal), run.output
    server = LocalServer(hosts.servers[0].socket, hosts.root / "n1/raft", 120)
    keys = server.ask("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
    server.ask("PUT", "sys/unseal", {"key": keys["keys"][0]})
    server.wait_until_active()

    def slowly():
        yield snapshot[:100]
        time.sleep(35)  # by default, a listener ends the upload after 30 s
        yield snapshot[100:]

    with closing(UnixConnection(server.socket, 120)) as connection:
        connection.request("POST", "/v1/sys/storage/raft/snapshot-force", slowly(), {"X-Vault-Token": keys["root_token"]})
        assert connection.getresponse().status == 204


def test_a_backup_host_that_hangs_counts_as_down(hosts):
    shell = hosts.root / "hanging/sh"
    shell.parent.mkdir()
    shell.write_text("#!/bin/sh\nexec sleep 600\n")
    shell.chmod(0o755)
    hosts.groups["backup"] = {"store": {"ansible_shell_executable": str(shell)}}
    assert exit_codes(hosts, MOVE_ASIDE) == {0}

    output = hosts.play("alice", f"restore_cluster --check -e backup={hosts.root}/backup", code=4)

    assert "The hosts are ready for a restore" in output
    assert "The host hangs" in output


def test_a_restore_that_has_stopped_before_its_restart_moves_that_data_aside_and_begins_again(hosts):
    old, obstacle = key_ids(hosts)[0], hosts.root / "n1/__vault_cluster_drop_ins"
    assert exit_codes(hosts, MOVE_ASIDE) == {0}
    obstacle.touch()
    assert "must be a directory" in restore(hosts, old, code=2)
    assert marked_nodes(hosts) == ["n1"], "the node with the restored data has the mark, wherever the run ends"
    obstacle.unlink()

    output = restore(hosts, old)

    _, moved = sorted(hosts.root.glob("n1/raft.old/*/data/vault.db"))
    assert f"is now in {moved.parents[1]}" in output
    assert "n1 needs 1 more share" in output
