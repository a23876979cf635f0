"""Former PGP keys among the recipients of backups: their removal, and the warning of playbooks that may not remove them."""

import datetime
import json
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


@pytest.mark.parametrize("tasks", ["take", "after-revocation"])
@pytest.mark.parametrize(("change", "warnings"), [("none", 0), ("renewed", 0), ("replaced", 1)])
def test_a_replaced_key_causes_one_warning(tmp_path, home, tasks, change, warnings):
    backup = {"name": "a", "verified": True, "taken": 4e9, "received": 4e9, "problem": ""}
    status = json.dumps({"host": "one", "now": 4e9, "sent": {}, "backups": [backup]})
    for name, script in {"runuser": "", "systemctl": "", "secrets-backup": f"echo '{status}'"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    key = home.make_key("jo")
    installed = home.export(tmp_path / "jo.asc", key).read_text().strip()
    (tmp_path / "settings.json").write_text(json.dumps({"operators": [installed], "operator_names": ["jo"]}))
    if change == "renewed":
        home.gpg("--quick-set-expire", key, "3y", "*")
    home.export(tmp_path / "jo.asc", home.make_key("successor") if change == "replaced" else key)
    (tmp_path / "hosts").write_text("[vault]\none ansible_connection=local\n")
    role = {"include_role": {"name": "egi.secrets.backup", "tasks_from": tasks}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [role]}]))
    variables = {"ansible_become": False, "ansible_python_interpreter": sys.executable, "__backup_config_dir": str(tmp_path)}
    variables["vault_cluster_operators"] = [{"name": "jo", "pgp_key_file": str(tmp_path / "jo.asc")}]
    environment = {"PATH": f"{tmp_path}:{os.defpath}", "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(ROOT / "collections")
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts", "-e", json.dumps(variables), "play.yml"]

    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    output = " ".join((done.stdout + done.stderr).split())
    assert (done.returncode, output.count("can be decrypted with a PGP key of jo")) == (0, warnings), output


@pytest.fixture
def home():
    home = PgpHome.create()
    yield home
    home.destroy()


def test_a_key_is_dropped_only_if_the_inventory_has_neither_it_nor_its_renewal(tmp_path, home):
    names = ("same", "extended", "new-subkey", "revoked", "replaced", "renamed", "removed", "no-file", "damaged")
    keys = {name: home.make_key(name) for name in names}
    installed = {name: home.export(tmp_path / name, key).read_text().strip() for name, key in keys.items()}
    home.gpg("--quick-set-expire", keys["extended"], "3y", "*")
    home.gpg("--command-fd", "0", "--edit-key", keys["new-subkey"], stdin=b"key 1\ndelkey\ny\nsave\n")
    home.gpg("--pinentry-mode", "loopback", "--passphrase", "", "--quick-add-key", keys["new-subkey"], "cv25519", "encr")
    home.revoke(keys["revoked"])
    keys |= {"replaced": home.make_key("successor"), "other-name": keys.pop("renamed")}
    del keys["removed"]
    files = {name: str(home.export(tmp_path / name, key)) for name, key in keys.items()}
    (tmp_path / "no-file").unlink()
    (tmp_path / "damaged").write_text("<<<<<<< HEAD")

    declared = backup_recipients.exports(files)

    kept, dropped = backup_recipients.remaining(installed, declared, datetime.datetime.now(datetime.UTC))

    assert dropped == ["revoked", "replaced", "removed"]
    assert kept == {name: declared[name] for name in ("same", "extended", "new-subkey", "other-name")} | {
        name: installed[name] for name in ("no-file", "damaged")
    }


def test_an_older_export_changes_nothing_and_a_revoked_subkey_is_dropped(tmp_path, home):
    key = home.make_key("jo")
    earlier = {"jo": home.export(tmp_path / "jo", key).read_text()}
    add = ("--pinentry-mode", "loopback", "--passphrase", "", "--quick-add-key", key, "cv25519", "encr")
    created = backup_recipients.parse(earlier["jo"])[0].subkeys[0].created.timestamp()
    wait_for(lambda: time.time() > created + 2, 5, "a later second than that of the first subkey")
    home.gpg(*add)
    later = {"jo": home.export(tmp_path / "jo", key).read_text()}
    home.gpg("--command-fd", "0", "--edit-key", key, stdin=b"key 2\nrevkey\ny\n0\n\ny\nsave\n")
    revoked = {"jo": home.export(tmp_path / "jo", key).read_text()}

    def updated(installed, declared, add=()):
        return backup_recipients.updated(installed, declared, datetime.datetime.now(datetime.UTC), removed=(), add=add)

    assert updated(later, earlier) == updated(later, earlier, ["jo"]) == (later, [])
    assert updated(revoked, later) == (revoked, [])
    assert (updated(later, revoked), updated(later, revoked, ["jo"])) == (({}, ["jo"]), (revoked, ["jo"]))


def test_a_missing_file_keeps_the_key_of_a_former_name_unless_it_is_recorded_as_removed(tmp_path, home):
    installed = {"carol": home.export(tmp_path / "carol", home.make_key("carol")).read_text()}
    keys, now = (
        backup_recipients.fingerprints(backup_recipients.parse(installed["carol"])),
        datetime.datetime.now(datetime.UTC),
    )

    assert backup_recipients.updated(installed, {"caro": ""}, now, removed=(), add=["caro"]) == (installed, [])
    assert backup_recipients.updated(installed, {"caro": ""}, now, removed=keys, add=["caro"]) == ({}, ["carol"])
