"""After a mistake, the commands of the page "Without Ansible" stop, and say why."""

import base64
import json
import tarfile

import pytest

from testkit.local.recipes.shells import environment, run, terminal
from testkit.local.recipes.without_ansible import SUDO, isolate
from testkit.manual import Page
from testkit.system_programs import need

PAGE = Page("docs/runbooks/without-ansible.md")


@pytest.fixture
def paste(people, tmp_path):
    """Run commands with Alice's keyring. `bao` fails, and leaves the file `asked`."""
    variables = environment(tmp_path, bao="touch asked; exit 2") | {"GNUPGHOME": str(people["alice"].path)}
    return lambda commands: run(commands, tmp_path, variables)


def encrypted(keyring, content):
    return keyring.gpg("--encrypt", "--compress-level", "0", "--recipient", keyring.fingerprints()[0], stdin=content)


@pytest.mark.parametrize("changed", [False, True])
def test_only_an_unchanged_backup_is_unpacked(people, paste, tmp_path, changed):
    (tmp_path / "snapshot.snap").write_bytes(b"x" * 100_000)
    with tarfile.open(tmp_path / "tar", "w") as archive:
        archive.add(tmp_path / "snapshot.snap", "snapshot.snap")
    backup = bytearray(encrypted(people["alice"], (tmp_path / "tar").read_bytes()))
    backup[-1] ^= changed
    (tmp_path / "backup").write_bytes(backup)

    result = paste(PAGE.block("<backup file>", {"<backup file>": "backup"}))

    assert (result.returncode != 0, (tmp_path / "opened/snapshot.snap").exists()) == (changed, not changed), result.stderr


def test_a_damaged_database_ends_the_wait_for_the_server(tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "data/vault.db").write_bytes(b"damaged" * 10_000)

    with terminal(tmp_path, environment(tmp_path, sudo=SUDO)) as shell:
        isolate(shell)
        screen = shell.enter(f"{{\n{PAGE.block('> server.hcl')}}}; echo STATUS=$?", until=r"STATUS=\d+\n")

    assert ("invalid database" in screen, "STATUS=1\n" in screen) == (True, True), screen


def test_a_second_restore_keeps_the_temporary_key(paste, tmp_path):
    (tmp_path / "init.json").write_text("the key")

    result = paste(PAGE.block("> init.json"))

    assert (tmp_path / "init.json").read_text() == "the key"
    assert (result.returncode, "already" in result.stderr, (tmp_path / "asked").exists()) == (1, True, False)


@pytest.mark.parametrize(("name", "reason"), [("alise", "alice, bob"), ("bob", "No secret key")])
def test_an_operator_is_told_why_they_get_no_share(people, paste, tmp_path, name, reason):
    need("jq")
    keys = [("alice", "alice"), ("bob", "bob"), ("bob", "alice")]  # Alice can decrypt the last share of Bob
    shares = [{"operator": who, "message": base64.b64encode(encrypted(people[key], b"share")).decode()} for who, key in keys]
    (tmp_path / "unseal-bundle.json").write_text(json.dumps({"shares": shares}))

    result = paste(PAGE.block(".shares[]", {"ifca": name}))

    assert (result.returncode != 0, reason in result.stderr) == (True, True), result.stderr


def test_a_mistyped_fingerprint_exports_no_key(paste, tmp_path):
    result = paste(PAGE.block("gpg --export", {"<fingerprint>": "0" * 40}))

    assert (result.returncode != 0, "No public key" in result.stderr) == (True, True)
    assert not (tmp_path / "key.b64").exists()


def test_no_attempt_is_cancelled_or_started_without_a_key(tmp_path):
    (tmp_path / "key.b64").touch()

    result = run(PAGE.block("pgp_key="), tmp_path, environment(tmp_path, bao="touch asked; echo true"))

    assert (result.returncode, "key.b64" in result.stderr, (tmp_path / "asked").exists()) == (1, True, False)
