"""Three operators abandon a restore of three nodes that users have worked with. Each has a controller and a share."""

import json
import os
import re
import shutil
import sys
import time
from dataclasses import asdict

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import load
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import survivors
from testkit.local.backups import sites
from testkit.local.cluster.ceremony import OPERATORS, Ceremony
from testkit.local.cluster.recovery import ABANDON, MOVE_ASIDE, PUT_BACK, Hosts
from testkit.local.cluster.rekey import Rekey
from testkit.local.playbooks.mock_backups import play_with_mock_backups as run_playbook
from testkit.local.recipes.shells import environment, run
from testkit.local.servers import LOOPBACK, Cluster
from testkit.manual import filled_in
from testkit.paths import ROOT
from testkit.unit.bundles import RESTORED
from testkit.waiting import wait_for

__all__ = ["sites"]  # fixture

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="the roles write files as root")]

ROLE = "auth/approle/role/operator"


class RestoredCluster:
    """A cluster whose data `old` is replaced by a snapshot of the same keys. Its AppRole works with both data sets."""

    policy_dir = ROOT / "files/policies"

    def __init__(self, ceremony, root):
        self.ceremony, self.cluster, self.root = ceremony, ceremony.cluster, root
        ceremony.stand_up()
        self.rekey, self.keys, client = Rekey(ceremony), ceremony.bundle["bundle_id"], self.client()
        client.write("sys/auth/approle", {"type": "approle"})
        client.write("sys/mounts/data", {"type": "kv"})
        client.write("sys/policies/acl/user", {"policy": 'path "data/*" { capabilities = ["create", "update", "read"] }'})
        client.write(ROLE, {"token_policies": ["operator", "user"]})
        self.login = client.read(f"{ROLE}/role-id") | {
            "secret_id": client.write(f"{ROLE}/secret-id", {})["data"]["secret_id"]
        }

    def client(self):
        return self.ceremony.client(self.cluster["n1"])

    def token(self):
        return Secret(self.client().write("auth/approle/login", self.login)["auth"]["client_token"])

    def user(self):
        return self.ceremony.client(self.cluster["n1"], self.token())

    def restore(self):
        with (self.root / "backup").open("wb") as file:
            self.ceremony.client(self.cluster[self.rekey.leader()]).download("sys/storage/raft/snapshot", file)
        self.user().write("data/which", {"is": "old"})
        self.hosts = hosts = Hosts(self.ceremony, self.root)
        self.on_nodes(MOVE_ASIDE)
        hosts.play("alice", f"restore_cluster -e backup={self.root}/backup")
        hosts.play("bob", "unseal")
        assert "All nodes are unsealed" in hosts.play("carol", "unseal")
        user = self.user()
        for _ in range(200):  # its Raft log becomes the longer one
            user.write("data/which", {"is": "restored"})

    def rekey_on_all_controllers(self):
        self.rekey.token = self.token()
        self.rekey.run("alice", "bob", anew=True)
        self.rekey.compare()
        for folder in (*self.root.glob("n?/etc"), *self.root.glob("*/.state")):
            shutil.copytree(self.ceremony.controller, folder, dirs_exist_ok=True)

    def on_nodes(self, commands, *names):
        results = self.hosts.on_each_node(commands, *names)
        assert {result.returncode for result in results} == {0}, results
        return "".join(result.stdout for result in results)

    def abandon(self, *names):
        """Do steps 2 and 3, and return the command of step 4."""
        self.on_nodes(MOVE_ASIDE, *names)
        printed = set(re.findall(r'"bundle_id": "(\w+)"', self.on_nodes(PUT_BACK, *names)))
        return ABANDON.block("operate.unseal", {"ID": printed.pop()} if printed else {})

    def run(self, operator, command, code=0):
        result = self.hosts.on_controller(operator, command)
        assert result.returncode == code, result.output
        return result.text

    def update_backup_host(self):
        """Run the step of egi.secrets.site that copies the time of the last reset of the Raft index. Return that time."""
        self.hosts.groups["backup"] = {"store": {"test_home": str(self.root), "ansible_python_interpreter": sys.executable}}
        task = {"import_role": {"name": "egi.secrets.backup", "tasks_from": "missed-restore"}}
        (self.root / "alice/play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
        self.run("alice", "ansible-playbook -i inventory -e __backup_user=root play.yml")
        return float((self.root / "__backup_state_dir/restore-missed").read_text())

    def seals(self):
        statuses = [self.ceremony.api(server).seal_status() for server in self.cluster.servers]
        return [status.progress if status.sealed else "unsealed" for status in statuses]

    def data(self):
        return self.user().read("data/which")["is"]

    def files(self, pattern):
        return {str(file.relative_to(self.root)): file.read_bytes() for file in sorted(self.root.glob(pattern))}


@pytest.fixture
def service(tmp_path, authority, people):
    cluster = Cluster(tmp_path, ["n1", "n2", "n3"], authority, patience=3)
    cluster.start()
    service = None
    try:
        service = RestoredCluster(Ceremony(cluster, people, tmp_path / "controller"), tmp_path)
        yield service
    finally:
        cluster.stop()
        if hasattr(service, "hosts"):
            service.hosts.on_each_node("systemctl stop openbao")


@pytest.fixture
def back_up(service, sites):
    """Sends a backup to a host that stores backups, and returns it with the result of its verification."""
    file = sites.infn.settings.directory / "settings.json"
    members = [{"name": server.name, "url": server.url, "address": LOOPBACK} for server in service.cluster.servers]
    file.write_text(json.dumps(json.loads(file.read_text()) | {"members": members}))
    sites.infn.settings = load(file.parent)
    shutil.copy(service.ceremony.bundle_file, sites.infn.settings.bundles)
    (service.root / "__backup_state_dir").symlink_to(sites.ifca.state)

    def back_up():
        assert sites.send() == ""
        return sites.stored()[-1]

    return back_up


def test_a_forgotten_node_gets_no_share_and_backups_of_the_old_data_are_accepted(service, back_up):
    service.restore()
    abandoned = back_up()
    service.on_nodes("systemctl stop openbao", "n3")
    originals = service.files("n?/raft.old/*/data/vault.db")
    unseal = service.abandon("n1", "n2")
    service.on_nodes("systemctl start openbao", "n3")

    for operator in ("alice", "bob"):
        assert "No share was sent to n3. It still has the data of the restore" in service.run(operator, unseal, code=2)

    assert (service.seals(), service.data()) == (["unsealed", "unsealed", 0], "old")
    unseal = service.abandon("n3")
    service.run("carol", unseal)
    assert "All nodes are unsealed" in service.run("alice", unseal)
    assert (service.data(), service.files("n?/etc/restore*")) == ("old", {})
    assert originals.items() <= service.files("n?/raft.old/*/data/vault.db").items()

    assert (abandoned.verified, "The snapshot is old" in back_up().problem) == (True, True)
    reset = service.update_backup_host()
    backup = back_up()
    assert (backup.verified, backup.index < abandoned.index) == (True, True)
    reports = {"store": {"now": time.time(), "backups": [asdict(abandoned)]}}
    assert "later data" not in survivors.compare_with_backups({"n1": backup.index}, reports, reset, accepted=False)


def test_no_share_is_sent_while_a_forgotten_node_is_unsealed(service):
    service.restore()
    unseal = service.abandon("n1", "n2")
    wait_for(lambda: service.ceremony.api(service.cluster["n3"]).health().role == "standby", 60)

    assert "`systemctl stop openbao.service` on n3" in service.run("alice", unseal, code=2)
    assert service.seals() == [0, 0, "unsealed"]

    service.on_nodes("systemctl stop openbao", "n3")
    for operator in ("alice", "bob"):
        service.hosts.on_controller(operator, unseal)
    assert service.data() == "old"


def test_the_nodes_remember_the_restore_while_a_member_is_down(service):
    service.restore()
    service.on_nodes("systemctl stop openbao", "n3")
    service.hosts.set_ssh("n3", works=False)
    unseal = service.abandon("n1", "n2")
    for operator in ("alice", "bob"):
        service.run(operator, unseal, code=4)
    resets = service.files("n?/__backup_state_dir/restore-missed")
    assert (service.data(), len(resets)) == ("old", 2)
    service.on_nodes("systemctl start openbao", "n3")

    assert "No share was sent to n3. This run has not read it" in service.hosts.play("carol", "unseal", code=4)
    service.hosts.set_ssh("n3", works=True)
    (option,) = set(re.findall(r"add (-e \w+=true)", service.hosts.play("carol", "unseal", code=2)))
    assert service.seals()[2] == 0
    service.hosts.play("carol", f"unseal {option}")
    assert service.seals()[2] == 1

    service.abandon("n3")
    service.run("bob", unseal)
    assert "All nodes are unsealed" in service.run("carol", unseal)
    assert (service.data(), service.files("n?/etc/restore*")) == ("old", {})
    assert service.files("n?/__backup_state_dir/restore-missed") == resets, "the index was reset only once"


def test_the_keys_of_a_rekey_after_the_restore_replace_no_bundle(service):
    service.restore()
    service.rekey_on_all_controllers()
    unseal = service.abandon()

    service.run("bob", unseal)
    assert "All nodes are unsealed" in service.run("carol", unseal)

    assert service.data() == "old"
    for operator in ("alice", "bob"):
        service.hosts.play(operator, "unseal")
    assert {service.hosts.keys_of(operator) for operator in OPERATORS} == {service.keys}
    assert {json.loads(text)["bundle_id"] for text in service.files("n?/etc/unseal-bundle.json").values()} == {service.keys}


@pytest.mark.parametrize("failing", ["cp", "auto-unseal"])
def test_no_server_starts_on_a_partial_copy_or_without_a_pause_of_auto_unseal(tmp_path, failing):
    old, log = tmp_path / "data.old/1", tmp_path / "log"
    for folder in (old / "data/raft", tmp_path / "data", tmp_path / "etc"):
        folder.mkdir(parents=True)
    for file in ("data/vault.db", "data/raft/raft.db", "unseal-bundle.json"):
        (old / file).write_text('"bundle_id": "1"')
    commands = filled_in(PUT_BACK, {"/var/lib/openbao": tmp_path / "data", "/etc/openbao": tmp_path / "etc", "TIME": 1})
    programs = dict.fromkeys(("systemctl", "auto-unseal"), f'echo "$*" >> {log}')
    failure = {"cp": 'mkdir "$3" && touch "$3/vault.db"; exit 1', "auto-unseal": "exit 1"}[failing]

    assert run(commands, tmp_path, environment(tmp_path, **programs | {failing: failure})).returncode == 1
    assert ("enable --now" in log.read_text(), (tmp_path / "data/vault.db").exists()) == (False, False)

    for file in (tmp_path / "bin" / failing, log):
        file.unlink()
    assert "The old data is back" in run(commands, tmp_path, environment(tmp_path, **programs)).stdout
    assert log.read_text().splitlines() == ["disable --now openbao", "hold", "enable --now openbao"]
    assert sorted(path.name for path in (tmp_path / "data").rglob("*")) == ["raft", "raft.db", "vault.db"]


@pytest.mark.parametrize("present", ["vault.db", "copy/vault.db"], ids=["restored data", "partial copy"])
def test_a_reader_who_misses_a_failure_neither_overwrites_data_nor_starts_on_a_partial_copy(tmp_path, present):
    for file in (f"data/{present}", "old/data/vault.db", "old/unseal-bundle.json"):
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / file).write_text(file)
    copy = ABANDON.block("The old data is back", {"/etc/openbao": tmp_path})
    variables = environment(tmp_path, systemctl="touch started") | {"data": "data", "old": "old"}

    result = run(copy if present == "vault.db" else ABANDON.block("systemctl enable"), tmp_path, variables)

    assert (result.returncode != 0, (tmp_path / "started").exists()) == (True, False)
    assert (tmp_path / "data" / present).read_text() == f"data/{present}"


def test_an_old_site_that_returns_records_the_reset_and_prints_its_keys(tmp_path):
    (tmp_path / "unseal-bundle.json").write_text(RESTORED.render())
    commands = ABANDON.block("restore-missed", {"/var/lib/secrets-backup": tmp_path, "/etc/openbao": tmp_path})
    began = int(time.time())

    printed = run(f"umask 077; {commands}", tmp_path, environment(tmp_path)).stdout

    assert re.findall("[0-9a-f]{64}", printed) == [RESTORED.bundle_id]
    file = tmp_path / "restore-missed"
    assert (began <= float(file.read_text()) <= time.time(), file.stat().st_mode & 0o777) == (True, 0o644)


def test_only_a_node_that_joins_with_an_empty_disk_loses_the_record_of_the_restore(tmp_path):
    """Otherwise a repaired node would seem to have abandoned the restore whose data the others have."""
    tasks = yaml.safe_load((ROOT / "roles/vault_server/tasks/activate.yml").read_text())
    tasks = [task for group in tasks for task in group.get("block", [])]
    step = [task for task in tasks if task["name"].startswith("Remove the record of a restore")]
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": step}]))
    nodes = {"joins": (False, True), "between-the-steps": (False, False), "has-old-data": (True, True)}
    variables = {
        "nodes": nodes,
        "vault_server_state": {"has_raft_data": "{{ nodes[inventory_hostname][0] }}", "restore_ids": {"left_behind": "r"}},
        "vault_server_allow_empty_disk": "{{ nodes[inventory_hostname][1] }}",
        "__vault_server_paths": {"config_dir": f"{tmp_path}/etc/{{{{ inventory_hostname }}}}"},
    }
    for name in nodes:
        (tmp_path / "etc" / name).mkdir(parents=True)
        (tmp_path / "etc" / name / "restore.json").touch()

    code, output = run_playbook(tmp_path, {name: {} for name in nodes}, "-e", json.dumps(variables), tmp_path / "play.json")

    assert (code, {file.parent.name for file in tmp_path.glob("etc/*/restore.json")}) == (0, nodes.keys() - {"joins"}), (
        output
    )
