"""team-secrets and team-gpg with stock gpg, git and bao: signatures, backups, and the import from pass."""

import base64
import json
import os
import re
from pathlib import Path

import pytest

from testkit.local.teams import accessors
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome

pytestmark = pytest.mark.long

SIGN = "team-gpg -u team:infra/releases"
GIT = "git -c user.name=Job -c user.email=job@example.org -c gpg.program=team-gpg -c user.signingkey=team:infra/releases"


@pytest.fixture
def keyring():
    """The keyring of a third party."""
    home = PgpHome.create()
    yield home
    home.destroy()


@pytest.fixture
def certificate(teams, keyring):
    text = teams.ok(teams.token("ada"), "team-secrets certify infra/releases 'Releases <releases@example.org>'")
    keyring.gpg("--import", stdin=text.encode())
    return text


def files_with(text: str, *folders: Path) -> list[Path]:
    return [
        file for folder in folders for file in folder.rglob("*") if file.is_file() and text.encode() in file.read_bytes()
    ]


@pytest.mark.usefixtures("certificate")
def test_a_file_of_200_mb_is_signed_and_only_its_hash_is_sent(teams, keyring, tmp_path):
    logged = teams.audit_file.stat().st_size
    teams.ok(teams.token("ada"), f"head -c 200M /dev/zero > release.tar; {SIGN} --detach-sign --armor release.tar", tmp_path)
    verify = ("--verify", str(tmp_path / "release.tar.asc"), str(tmp_path / "release.tar"))
    keyring.gpg(*verify)
    with (tmp_path / "release.tar").open("ab") as file:
        file.write(b"x")
    with pytest.raises(AssertionError, match="BAD signature"):
        keyring.gpg(*verify)
    (tmp_path / "release.tar").unlink()
    entries = map(json.loads, teams.audit_file.read_bytes()[logged:].splitlines())
    signed = [entry["request"] for entry in entries if "/sign/" in entry["request"]["path"] and entry["type"] == "response"]
    assert [sorted(each["data"]) for each in signed] == [["input", "key_version"]]  # the server refuses more than 32 MB
    assert list((teams.directory / "tmp").iterdir()) == []


@pytest.mark.usefixtures("certificate")
def test_a_job_signs_commits_and_tags_with_git(teams, keyring, tmp_path):
    teams.ok(
        teams.service.service("job"), f"git init -q; {GIT} commit --allow-empty -S -m one; {GIT} tag -s -m v1 v1", tmp_path
    )
    check = f"git verify-commit HEAD; git verify-tag v1; {GIT} verify-commit HEAD"
    assert teams.run("none", check, tmp_path, GNUPGHOME=str(keyring.path)).stderr.count('Good signature from "Releases') == 3


@pytest.mark.usefixtures("certificate")
@pytest.mark.parametrize(
    ("ended", "expected"), [(True, "You have no valid login"), (False, "You may not use team_keys/sign/")]
)
def test_the_terminal_shows_why_git_cannot_sign(teams, tmp_path, ended, expected):
    token = teams.token("ben")
    if ended:
        teams.root.write("auth/token/revoke", {"token": token})
    result = teams.run(token, f"git init -q; script -qec '{GIT} commit --allow-empty -S -m one' /dev/null", tmp_path)
    assert (bool(result.returncode), expected in result.stdout, token in result.stdout) == (True, True, False), result.stdout


@pytest.mark.usefixtures("certificate")
def test_signatures_verify_regardless_of_which_bytes_need_escaping(teams, keyring, tmp_path):
    """Each signature has different bytes that the gpg-agent protocol must escape."""
    teams.ok(teams.token("ada"), f"for n in $(seq 12); do echo $n | {SIGN} --clearsign > $n; done", tmp_path)
    assert [keyring.gpg("--decrypt", str(tmp_path / str(n))) for n in range(1, 13)] == [b"%d\n" % n for n in range(1, 13)]


def test_a_new_certificate_has_the_same_fingerprint(teams, keyring, certificate):
    again = teams.ok(teams.token("ada"), "team-secrets certify infra/releases 'Další <new@example.org>'")
    keyring.gpg("--import", stdin=again.encode())
    assert (again == certificate, len(keyring.fingerprints())) == (False, 1)
    assert teams.ok(teams.token("cleo"), "bao kv get -field=certificate teams/infra/keys/releases") == again


@pytest.mark.usefixtures("certificate")
@pytest.mark.parametrize(
    ("name", "key", "expected"),
    [
        ("ben", "releases", "You may not use team_keys/sign/infra.releases"),
        ("dan", "releases", "You may not use"),
        ("ada", "backups", "There is no key infra/backups in the team's signing_keys"),
        ("ada", "nothing", "There is no key infra/nothing"),
    ],
)
def test_unauthorised_users_cannot_sign(teams, name, key, expected):
    result = teams.run(teams.token(name), f"echo a | team-gpg -u team:infra/{key} --detach-sign --armor")
    assert (bool(result.returncode), "SIGNATURE" in result.stdout, expected in result.stderr) == (True, False, True), (
        result.stderr
    )


@pytest.fixture
def encrypted(teams, tmp_path):
    """A file that somebody has encrypted without a login and without the service."""
    teams.ok(teams.token("cleo"), "team-secrets public-key infra/backups > key.pem", tmp_path)
    (tmp_path / "plain").write_bytes(b"in clear" + os.urandom(40 << 20))  # more than the maximum request size
    teams.ok("", "team-secrets encrypt key.pem < plain > backup", tmp_path, VAULT_ADDR="https://localhost:1")
    return tmp_path / "backup"


def test_a_backup_is_decrypted_after_an_approval(teams, encrypted, tmp_path):
    assert files_with("in clear", tmp_path) == [tmp_path / "plain"]
    asking = teams.start(teams.token("ben"), "cat backup | team-secrets decrypt > restored", tmp_path)
    mark = re.search(r"mark of this file is (\w+)", asking.stderr.readline())[1]
    accessor = accessors(asking)
    assert teams.run(teams.token("ben"), f"echo yes | team-secrets approve {accessor}").returncode == 1
    assert (asking.poll(), (tmp_path / "restored").read_bytes()) == (None, b"")
    shown = teams.run(teams.token("cleo"), f"echo yes | team-secrets approve {accessor}").stderr
    assert f"ben (ben@egi.eu) asks to decrypt the file with the mark {mark}, with the key infra/backups" in shown
    assert (asking.communicate(timeout=60)[1], asking.returncode) == ("", 0)
    assert (tmp_path / "restored").read_bytes() == (tmp_path / "plain").read_bytes()


@pytest.fixture
def samples(teams):
    """Load the sample backup's key into the server, and return the directory that contains the backup."""
    folder = ROOT / "tests/samples/teams"
    teams.root.write("team_keys/restore/infra.sample", {"backup": (folder / "key").read_text().strip(), "force": True})
    return folder


def test_a_backup_of_the_first_format_is_decrypted(teams, samples):
    assert teams.ok(teams.service.server.root, "team-secrets decrypt < backup", samples) == "A backup of a team.\n"


@pytest.mark.parametrize("kept", [0, 10, 15, 40])
def test_an_incomplete_backup_is_not_treated_as_empty(teams, samples, tmp_path, kept):
    header, _, message = (samples / "backup").read_bytes().partition(b"\n")
    (tmp_path / "backup").write_bytes(header + b"\n" + message[:kept])
    result = teams.run(teams.service.server.root, "team-secrets decrypt < backup", tmp_path)
    assert (result.returncode, "Do not use the output" in result.stderr, "GNUPG" in result.stderr) == (1, True, False)


def test_one_approval_cannot_open_several_files(teams, encrypted):
    batch = {"batch_input": [{"ciphertext": encrypted.open("rb").readline().split()[2].decode()}]}
    result = teams.run(teams.token("ada"), f"echo '{json.dumps(batch)}' | bao write team_keys/decrypt/infra.backups -")
    assert "permission denied" in result.stderr


def test_a_truncated_backup_is_an_error(teams, encrypted, tmp_path):
    asking = teams.start(teams.token("ada"), "head -c -9 backup > cut; team-secrets decrypt < cut > restored", tmp_path)
    teams.ok(teams.token("cleo"), f"echo yes | team-secrets approve {accessors(asking)}")
    assert ("Do not use the output" in asking.communicate(timeout=60)[1], asking.returncode) == (True, 1)


@pytest.mark.parametrize(
    ("name", "command", "expected"),
    [
        ("cleo", "decrypt < backup", "You may not use team_keys/decrypt/infra.backups"),
        ("ada", "decrypt < plain", "Standard input is not from"),
        ("ada", "encrypt plain", "is not the output of"),
        ("ada", "encrypt missing", "No such file"),
        ("ada", "public-key infra", "Write TEAM/KEY"),
        ("ada", "release teams/infra/master/missing", "does not exist"),
        ("ada", "release secrets/users/ada", "is not in the folder of a team"),
    ],
)
def test_bad_input_gives_one_error_message(teams, encrypted, name, command, expected):
    result = teams.run(teams.token(name), f"team-secrets {command}", encrypted.parent)
    assert (bool(result.returncode), result.stdout, expected in result.stderr) == (True, "", True), result.stderr
    assert "Traceback" not in result.stderr


ENTRIES = {
    "sponsor/portal": b"hunter2-in-clear\nuser: ada\nurl: https://portal.example.org\n",
    "a name with spaces, 100% & ?#+": b"@not-a-file\n",
    "účet": "heslo ž".encode(),
    "sponsor": b"-\r\n",
    "binary": b"\xff\x00\xfe",
}


@pytest.fixture
def store(keyring, tmp_path):
    """Return a function that writes a pass store, and returns the command that imports it."""
    recipient = keyring.make_key("ada")

    def write(entries, folder):
        (tmp_path / "store/.git").mkdir(parents=True, exist_ok=True)
        (tmp_path / "store/.gpg-id").write_text(recipient)
        (tmp_path / "store/.git/old.gpg").write_text("not an entry")
        for name, content in entries.items():
            file = tmp_path / "store" / f"{name}.gpg"
            file.parent.mkdir(exist_ok=True)
            file.write_bytes(keyring.gpg("--encrypt", "--recipient", recipient, stdin=content))
        values = {"~/.password-store/sponsors": tmp_path / "store", "portals": folder, "2027-06-30": "2099-01-01"}
        return f"GNUPGHOME={keyring.path} " + Page("docs/teams.md").block("import-pass", values).strip()

    return write


def test_a_pass_store_is_imported_and_compared_without_plain_text_on_disk(teams, store, keyring, tmp_path):
    command, ada = store(ENTRIES, "portals/pass"), teams.member("ada")
    first, second = (teams.run(teams.token("ada"), command, tmp_path) for _ in range(2))
    warning, *result = first.stderr.splitlines()
    assert warning.startswith("Warning: check binary: ")
    assert result == ["Written: 5. Not changed, because they exist: 0.", "Compared: all 5 secrets match the store."]
    assert (second.returncode, "Written: 0." in second.stderr) == (0, True)
    found = {name: ada.read(f"teams/data/infra/portals/pass/{name}") for name in ENTRIES}
    assert [each["data"] for each in found.values()] == [
        {"password": "hunter2-in-clear", "notes": "user: ada\nurl: https://portal.example.org\n"},
        {"password": "@not-a-file"},
        {"password": "heslo ž"},
        {"password": "-"},
        {"base64": base64.b64encode(ENTRIES["binary"]).decode()},
    ]
    assert found["binary"]["metadata"]["custom_metadata"] == {"owner": "ada", "rotate_by": "2099-01-01"}
    assert files_with("hunter2-in-clear", tmp_path, teams.directory, keyring.path) == []


def test_import_keeps_an_existing_secret_and_reports_that_it_differs(teams, store):
    ada = teams.member("ada")
    ada.write("teams/data/infra/portals/kept/a", {"data": {"password": "newer"}})
    result = teams.run(teams.token("ada"), store({"a": b"older\n", "b": b"same\n"}, "portals/kept"))
    assert (result.returncode, re.findall(r"(\S+) differs", result.stderr)) == (1, ["teams/infra/portals/kept/a"])
    assert (ada.read("teams/data/infra/portals/kept/a")["data"], "older" in result.stderr) == ({"password": "newer"}, False)


def test_master_credentials_are_compared_after_an_approval(teams, store):
    asking = teams.start(teams.token("ada"), store({"a": b"one\n", "b": b"two\n"}, "master/pass"))
    teams.ok(teams.token("ben"), f"echo yes | team-secrets approve {accessors(asking)}")
    assert "all 2 secrets match the store" in asking.communicate(timeout=60)[1]


def test_import_refuses_entries_that_look_like_unseal_shares_or_pgp_keys(teams, store, keyring):
    share = teams.service.server.share
    export = ("--pinentry-mode", "loopback", "--export-secret-keys")
    risky = {
        "hex": share.encode().ljust(66, b"0"),
        "base64": b"mine\nshare: " + base64.b64encode(os.urandom(33)),
        "bundle": (Path(__file__).parents[2] / "samples/fc409a7/bundles/1.json").read_bytes(),
        "armored": keyring.gpg("--armor", *export),
        "packets": keyring.gpg(*export),
    }
    command = store({"fine": b"fine\n", **risky}, "portals/risky")
    result = teams.run(teams.token("ada"), command)
    assert re.findall(r"(\w+) looks like", result.stderr) == sorted(risky)
    assert (result.returncode, teams.root.names("teams/metadata/infra/portals/risky/")) == (1, [])
    teams.ok(teams.token("ada"), command + "".join(f" --leave-out {name}" for name in risky))
    assert teams.root.names("teams/metadata/infra/portals/risky/") == ["fine"]


def test_a_password_that_looks_like_a_key_share_is_imported_as_the_message_says(teams, store):
    password = base64.b64encode(os.urandom(33)).decode()
    command = store({"my api": f"{password}\n".encode(), "other": password.encode()}, "portals/alike")
    stderr = teams.run(teams.token("ada"), command).stderr
    assert ("line 1 has 44 characters of base64" in stderr, password in stderr) == (True, False)
    first, second = re.findall("add (--allow.*)", stderr)
    assert "other looks like" in teams.run(teams.token("ada"), f"{command} {first}").stderr
    teams.ok(teams.token("ada"), f"{command} {first} {second}")
    assert teams.root.read("teams/data/infra/portals/alike/my api")["data"] == {"password": password}


def test_import_fails_on_a_broken_symlink_and_ignores_a_symlink_loop(teams, store, tmp_path):
    command, folder = store({"a/one": b"1\n", "old/two": b"2\n"}, "portals/links"), "teams/metadata/infra/portals/links/"
    (tmp_path / "store/shared").symlink_to("unmounted")
    (tmp_path / "store/a/all").symlink_to("..")
    result = teams.run(teams.token("ada"), command)
    assert (result.returncode, "shared, a link" in result.stderr, teams.root.names(folder)) == (1, True, [])
    teams.ok(teams.token("ada"), f"{command} --leave-out shared --leave-out old")
    assert (teams.root.names(folder), teams.root.names(f"{folder}a/")) == (["a/"], ["one"])


@pytest.mark.parametrize("damage", [lambda _: b"damaged", lambda whole: whole[:30]], ids=["text", "incomplete"])
def test_nothing_is_imported_if_one_entry_cannot_be_decrypted(teams, store, tmp_path, damage):
    command = store({"a": b"one\n"}, "portals/damaged")
    (tmp_path / "store/z.gpg").write_bytes(damage((tmp_path / "store/a.gpg").read_bytes()))
    result = teams.run(teams.token("ada"), command)
    assert ("z cannot be decrypted" in result.stderr, teams.root.names("teams/metadata/infra/portals/damaged/")) == (
        True,
        [],
    )


def test_a_mistake_is_undone_with_bao(teams):
    path = "teams/infra/portals/undone"
    steps = (
        f"printf right | bao kv put {path} password=-",
        f"bao kv metadata put -custom-metadata=owner=ada -custom-metadata=rotate_by=2099-01-01 {path}",
        f"printf wrong | bao kv put {path} password=-",
        f"bao kv rollback -version=1 {path}",
        f"bao kv delete {path}",
        f"bao kv undelete -versions=3 {path}",
        f"bao kv metadata patch -custom-metadata=rotate_by=2098-01-01 {path}",
        "bao kv list teams/infra/portals",
    )
    teams.ok(teams.token("ada"), "; ".join(steps))
    assert teams.ok(teams.token("cleo"), f"bao kv get -field=password {path}") == "right"


@pytest.mark.parametrize("folder", ["portals", "master"])
def test_patching_the_password_with_bao_keeps_the_other_fields(teams, folder):
    path = f"teams/infra/{folder}/patched"
    teams.ok(teams.token("ada"), f"bao kv put {path} password=a notes=b; printf new | bao kv patch {path} password=-")
    assert teams.root.read(f"teams/data/infra/{folder}/patched")["data"] == {"password": "new", "notes": "b"}
