"""Checking PGP keys and decrypting, with gpg in temporary homes."""

import datetime
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.action import open_backup
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.errors import PgpError
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import Keyrings, load_public_key
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator, check_keys
from testkit.manual import Page
from testkit.pgp_homes import PgpHome

NOW = datetime.datetime.now(datetime.UTC)


@pytest.fixture
def home() -> Iterator[PgpHome]:
    home = PgpHome.create()
    try:
        yield home
    finally:
        home.destroy()


def refusal(file: Path) -> str:
    with pytest.raises(PgpError) as refused:
        load_public_key(str(file), NOW)
    return str(refused.value)


@pytest.mark.parametrize(("algorithm", "encryption"), [("ed25519", "cv25519"), ("rsa2048", "rsa2048")])
def test_a_valid_key_is_loaded_in_binary(home: PgpHome, tmp_path: Path, algorithm: str, encryption: str) -> None:
    fingerprint = home.make_key("alice", algorithm=algorithm, encryption=encryption)
    key = load_public_key(str(home.export(tmp_path / "alice.asc")), NOW)
    assert key.fingerprint == fingerprint
    assert key.user_id == "alice <alice@test>"
    assert key.binary == home.gpg("--export-options", "export-minimal", "--export", fingerprint)
    days = key.days_left(NOW)
    assert days is not None
    assert 729 < days <= 731


def test_a_key_is_read_in_every_encoding(home: PgpHome, tmp_path: Path) -> None:
    home.make_key("alice")
    file = home.export(tmp_path / "alice.asc")
    armoured, key = file.read_text(), load_public_key(str(file), NOW)
    indented = "".join(f"  {line}\n" for line in armoured.splitlines())
    for saved in (armoured.encode("utf-8-sig"), armoured.encode("utf-16"), indented.encode(), key.binary):
        file.write_bytes(saved)
        assert load_public_key(str(file), NOW) == key


@pytest.mark.usefixtures("home")
@pytest.mark.parametrize("name", ["primary.asc", "subkey.asc"])
def test_a_key_with_curve_448_is_reported_with_its_file(name: str) -> None:
    file = Path(__file__).with_name("version_5") / name  # gpg 2.2 cannot create such keys
    _, (message,), never_accepted = check_keys([Operator("alice", str(file), 1)], 90, NOW)
    assert f"alice's pgp_key_file {file} contains a key in the version 5 format" in message
    assert never_accepted == []


def test_unusable_keys_are_refused(home: PgpHome, tmp_path: Path) -> None:
    signing = home.make_key("signer", encryption=None)
    assert "cannot encrypt (it has no encryption subkey)" in refusal(home.export(tmp_path / "s.asc", signing))

    good = home.make_key("alice")
    assert "contains 2 public keys" in refusal(home.export(tmp_path / "two.asc", signing, good))

    secret = tmp_path / "secret.asc"
    secret.write_bytes(home.gpg("--armor", "--export-secret-keys", good))
    assert "contains a SECRET key" in refusal(secret)
    secret.write_bytes(home.gpg("--export-secret-subkeys", good))
    assert "contains a SECRET key" in refusal(secret)
    _, unusable, never_accepted = check_keys([Operator("alice", str(secret), 1)], 90, NOW)
    assert (len(unusable), len(never_accepted)) == (0, 1)

    home.revoke(good)
    assert f"contains the revoked key {good}" in refusal(home.export(tmp_path / "revoked.asc", good))

    old = home.make_key("old", expire="seconds=5", extra=("--faked-system-time", "20200101T000000"))
    assert "expired on 2020-01-01" in refusal(home.export(tmp_path / "old.asc", old))

    (tmp_path / "garbage.asc").write_text("no key")
    assert "contains no public key" in refusal(tmp_path / "garbage.asc")
    assert "cannot be read (No such file" in refusal(tmp_path / "missing.asc")


def test_an_expired_encryption_subkey_is_refused(home: PgpHome, tmp_path: Path) -> None:
    fingerprint = home.make_key("alice", encryption=None)
    home.gpg(
        "--pinentry-mode", "loopback", "--passphrase", "", "--quick-add-key", fingerprint, "cv25519", "encr", "seconds=1"
    )
    later = NOW + datetime.timedelta(days=1)
    with pytest.raises(PgpError, match="its encryption subkey is expired or revoked"):
        load_public_key(str(home.export(tmp_path / "alice.asc")), later)


def test_expiring_and_shared_keys_are_reported_separately(home: PgpHome, tmp_path: Path) -> None:
    short = home.export(tmp_path / "short.asc", home.make_key("short", expire="30d"))
    good = home.export(tmp_path / "good.asc", home.make_key("good"))
    people = [Operator("a", str(short), 1), Operator("b", str(good), 1), Operator("c", str(good), 1)]
    keys, unfit, wrong = check_keys(people, 90, NOW)
    assert set(keys) == {"a", "b", "c"}
    assert len(unfit) == 1
    assert "expires in 30 days" in unfit[0]
    assert "vault_cluster_key_min_days is 90" in unfit[0]
    assert len(wrong) == 1
    assert "b and c have the same key" in wrong[0]


def test_decrypting_needs_the_secret_key(home: PgpHome) -> None:
    fingerprint = home.make_key("alice")
    message = home.gpg("--trust-model", "always", "--recipient", fingerprint, "--encrypt", stdin=b"abc")
    other = PgpHome.create()
    try:
        keyrings = Keyrings.open([str(other.path), str(home.path)])
        assert keyrings.decrypt(message, fingerprint, "share 1").reveal() == "abc"
        with pytest.raises(PgpError, match="No keyring has the secret key"):
            Keyrings.open([str(other.path)]).decrypt(message, fingerprint, "share 1")
        with pytest.raises(PgpError, match="could not decrypt share 1"):
            keyrings.decrypt(message[:-9], fingerprint, "share 1")
    finally:
        other.destroy()


def test_a_key_without_its_secret_part_is_not_available(home: PgpHome) -> None:
    fingerprint = home.make_key("alice")
    grip = [
        line.split(":")[9]
        for line in home.gpg("--list-secret-keys", "--with-colons", "--with-keygrip").decode().splitlines()
        if line.startswith("grp")
    ][1]
    assert Keyrings.open([str(home.path)]).holds(fingerprint)
    (home.path / "private-keys-v1.d" / f"{grip}.key").unlink()
    assert not Keyrings.open([str(home.path)]).holds(fingerprint)


def pinentry(home: PgpHome, response: str) -> None:
    """Install a pinentry that gives one response, and records its terminal."""
    program = home.path / "pinentry"
    program.write_text(
        "#!/bin/sh\necho OK\nwhile read -r line; do\n"
        f'case "$line" in OPTION\\ ttyname*) echo "$line" > {home.path}/tty; echo OK;;\n'
        f"GETPIN) {response};;\nBYE) echo OK; exit 0;;\n*) echo OK;; esac\ndone\n"
    )
    program.chmod(0o700)
    (home.path / "gpg-agent.conf").write_text(f"pinentry-program {program}\n")


def test_pinentry_asks_for_the_passphrase_on_the_operators_terminal(home: PgpHome, monkeypatch: pytest.MonkeyPatch) -> None:
    (home.path / "gpg-agent.conf").write_text("allow-loopback-pinentry\n")
    fingerprint = home.make_key("alice", passphrase="open sesame")
    message = home.gpg("--trust-model", "always", "--recipient", fingerprint, "--encrypt", stdin=b"abc")
    home.stop_agent()
    monkeypatch.setenv("GPG_TTY", "/dev/pts/77")
    pinentry(home, "echo 'ERR 83886179 Operation cancelled'")
    keyrings = Keyrings.open([str(home.path)])
    with pytest.raises(PgpError, match="GPG_TTY"):
        keyrings.decrypt(message, fingerprint, "share 1")
    home.stop_agent()
    pinentry(home, "echo 'D open sesame'; echo OK")
    assert keyrings.decrypt(message, fingerprint, "share 1").reveal() == "abc"
    assert "/dev/pts/77" in (home.path / "tty").read_text()


def test_a_setting_that_keeps_gpg_from_asking_for_the_passphrase_is_named(home: PgpHome, tmp_path: Path) -> None:
    fingerprint = home.make_key("alice", passphrase="open sesame")
    message = home.gpg("--trust-model", "always", "--recipient", fingerprint, "--encrypt", stdin=b"abc")
    (tmp_path / "backup").write_bytes(message)
    home.stop_agent()
    pinentry(home, "echo 'D open sesame'; echo OK")
    (home.path / "gpg.conf").write_text("pinentry-mode loopback\n")
    keyrings = Keyrings.open([str(home.path)])

    with pytest.raises(PgpError, match="Remove the line `pinentry-mode loopback`"):
        keyrings.decrypt(message, fingerprint, "share 1")
    with pytest.raises(BackupError, match="Remove the line `pinentry-mode loopback`"):
        open_backup._unpack(tmp_path / "backup", tmp_path, [str(home.path)])

    (home.path / "gpg.conf").write_text("")
    assert keyrings.decrypt(message, fingerprint, "share 1").reveal() == "abc"


def test_waiting_for_pinentry_has_a_time_limit(home: PgpHome) -> None:
    fingerprint = home.make_key("alice", passphrase="open sesame")
    message = home.gpg("--trust-model", "always", "--recipient", fingerprint, "--encrypt", stdin=b"abc")
    home.stop_agent()
    pinentry(home, "sleep 30")
    with pytest.raises(PgpError, match=r"did not decrypt share 1 within 0\.5 s"):
        Keyrings.open([str(home.path)]).decrypt(message, fingerprint, "share 1", timeout=0.5)


def test_a_missing_gnupg_home_is_reported(tmp_path: Path) -> None:
    with pytest.raises(PgpError, match=r"is not a directory. Correct vault_cluster_gnupg_homes"):
        Keyrings.open([str(tmp_path / "nowhere")])


def test_the_documented_commands_extend_a_key_and_its_expired_subkey(home: PgpHome, tmp_path: Path) -> None:
    fingerprint = home.make_key("alice", expire="1d", extra=("--faked-system-time", "20200101T000000!"))
    file = home.export(tmp_path / "alice.asc")
    assert "docs/backup.md#when-an-operators-pgp-key-expires" in refusal(file)
    page, key = Page("docs/backup.md"), {"<fingerprint>": fingerprint}

    def follow(step: str) -> str:
        variables = os.environ | {"GNUPGHOME": str(home.path)}
        return subprocess.check_output(["bash", "-c", step], cwd=tmp_path, env=variables, text=True)

    primary, subkey = re.findall("[0-9A-F]{40}", follow(page.block("--list-keys", {"<email address>": "alice"})))
    follow(page.block("2y\n", {"<fingerprint>": primary}))
    follow(page.block("<subkey fingerprint>", key | {"<subkey fingerprint>": subkey}))
    follow(page.block("extended.asc", key | {"<pgp_key_file>": file}))

    assert (load_public_key(str(file), NOW).days_left(NOW) or 0) > 700


@pytest.mark.parametrize("code", [2, 0])
def test_the_documented_commands_keep_the_file_if_the_export_fails(home: PgpHome, tmp_path: Path, code: int) -> None:
    """Without a matching key, gpg exports nothing, and exits with 0."""
    fingerprint, file = home.make_key("alice"), tmp_path / "alice.asc"
    file.write_text("the good key")
    script = Page("docs/backup.md").block("extended.asc", {"<fingerprint>": fingerprint, "<pgp_key_file>": file})
    failing = f'gpg() {{ [[ " $* " != *" --export "* ]] || return {code}; command gpg "$@"; }}'

    output = subprocess.check_output(
        ["bash", "-c", f'{failing}\n{script}echo "status $?"'],
        cwd=tmp_path,
        env=os.environ | {"GNUPGHOME": str(home.path)},
        text=True,
    )

    assert (output.splitlines()[-1], file.read_text()) == ("status 2", "the good key")
