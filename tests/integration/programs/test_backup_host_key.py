"""A receiver of backups whose own PGP key is lost or damaged."""

import time
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import host_keys, package, storage, verify
from testkit.messages import Mentions
from testkit.pgp_homes import PgpHome
from testkit.unit.backup_receiver import settings_of


class Receiver:
    def __init__(self, state, pgp):
        self.state, self.pgp, self.now = state, pgp, time.time()
        self.settings = replace(settings_of("a"), storage=state / "storage", directory=state, binary=Path("/bin/true"))
        self.settings.storage.mkdir()
        (state / package.HOME).symlink_to(pgp.path)
        for name in ("ssh", "ssh.pub", "content"):
            (state / name).write_text("text")

    def deploy(self, *, create=True):
        return host_keys.public_keys(self.state / "ssh", self.pgp.path, "a", create=create)

    def encrypted(self, key):
        package.encrypt(self.state / "content", self.state / "encrypted", [key], self.pgp.path)
        return (self.state / "encrypted").read_bytes()

    def receive(self, content):
        self.now += 1
        (self.settings.storage / storage.name_of("b", self.now)).write_bytes(content)
        return verify.run(self.settings, self.state)


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr(host_keys, "_SSHD_KEY", tmp_path / "ssh.pub")
    pgp = PgpHome.create()
    yield Receiver(tmp_path, pgp)
    pgp.destroy()


@pytest.mark.parametrize("lose", [Path.unlink, lambda path: path.write_text("")], ids=["missing", "empty"])
@pytest.mark.parametrize("files", ["private-keys-v1.d/*", "pubring.kbx"])
def test_a_host_that_cannot_decrypt_keeps_backups_and_gets_a_new_key(host, files, lose):
    backup = host.encrypted(host.deploy()["pgp_key"])
    for file in host.pgp.path.glob(files):
        lose(file)

    for _ in range(3):
        kept = host.receive(backup)
    assert [(each.verified, each.problem) for each in kept] == [(None, Mentions("its own PGP key"))] * 3

    assert host.deploy(create=False)["created"]
    new = host.deploy()
    assert (new["created"], host.deploy()) == (True, new | {"created": False})
    assert host.pgp.gpg("--decrypt", stdin=host.encrypted(new["pgp_key"])) == b"text"
    assert [each.verified for each in host.receive(b"garbage")] == [None, None, None, False]


def test_backups_of_a_sender_that_has_missed_the_new_key_are_kept(host):
    backup = host.encrypted(host.deploy()["pgp_key"])
    for file in host.pgp.path.glob("private-keys-v1.d/*"):
        file.unlink()
    assert host.deploy()["created"]

    for _ in range(3):
        kept = host.receive(backup)

    assert [(each.verified, each.problem) for each in kept] == [(None, Mentions("its own PGP key"))] * 3


def test_a_replaced_key_still_decrypts_when_its_files_are_back(host):
    backup = host.encrypted(host.deploy()["pgp_key"])
    secrets = {file: file.read_bytes() for file in host.pgp.path.glob("private-keys-v1.d/*")}
    for file in secrets:
        file.unlink()
    assert host.deploy()["created"]

    for file, content in secrets.items():
        file.write_bytes(content)

    assert host.pgp.gpg("--decrypt", stdin=backup) == b"text"


def test_check_mode_writes_nothing_on_a_new_host(host):
    assert (host.deploy(create=False)["created"], list(host.pgp.path.iterdir())) == (True, [])
